<?xml version="1.0"?>
<!DOCTYPE module PUBLIC
    "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Holds for all production code. There is no suppression list, and no annotation lifts a rule. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <!-- Files stay under 500 lines. The rest is room for one state machine and its explanation. -->
  <module name="FileLength">
    <property name="max" value="700"/>
  </module>
  <module name="FileTabCharacter"/>
  <module name="TreeWalker">
    <module name="ImportControl">
      <property name="file" value="${import.control}"/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="MethodLength">
      <property name="max" value="70"/>
      <property name="tokens" value="METHOD_DEF, CTOR_DEF, COMPACT_CTOR_DEF"/>
    </module>

    <!-- The import rules see imports only, so nothing they govern may be written out in full.
         Generated messages may: their names repeat ours. -->
    <module name="MatchXpath">
      <property name="id" value="importInsteadOfQualifying"/>
      <property name="query" value="//DOT
          [not(ancestor::IMPORT or ancestor::STATIC_IMPORT or ancestor::PACKAGE_DEF)]
          [
            IDENT[1][@text = ('java', 'javax')] and IDENT[2]
            or IDENT[1][@text = 'io'] and IDENT[2][@text = 'grpc']
            or IDENT[1][@text = 'org'] and IDENT[2][@text = 'mapdb']
            or DOT[IDENT[1][@text = 'io'] and IDENT[2][@text = 'flotilla']]
                and not(IDENT[@text = ('v1', 'internal')])
          ]"/>
      <message key="matchxpath.match" value="Import this name instead of writing it out."/>
    </module>

    <!-- Error Prone's DefaultLocale misses printf, and formats that are not constants. -->
    <module name="MatchXpath">
      <property name="id" value="formatLocale"/>
      <property name="query" value="//METHOD_CALL
          [DOT[IDENT[last()][@text = ('printf', 'formatted')]
            or IDENT[last()][@text = 'format']
              and (IDENT[1][@text = 'String'] or ../ELIST/EXPR[1]/STRING_LITERAL)]]
          [not(ELIST/EXPR[1]/DOT[IDENT[1][@text = 'Locale']])]"/>
      <message key="matchxpath.match" value="Use String.format or printf with Locale.ROOT."/>
    </module>

    <!-- Transactions of mapdb are not crash-safe; the other two hide damage. -->
    <module name="MatchXpath">
      <property name="id" value="mapdbTraps"/>
      <property name="query" value="//IDENT
          [@text = ('transactionEnable', 'checksumHeaderBypass', 'cleanerHackEnable')]"/>
      <message key="matchxpath.match" value="This switch of mapdb loses or hides data."/>
    </module>
  </module>
</module>
