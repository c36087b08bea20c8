import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.flotilla.client.FlotillaClient;
import io.flotilla.shaded.io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.flotilla.shaded.io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import java.io.File;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ClientJarTest {
  /** With ".class", the name is that of a resource, for which SLF4J only looks. */
  private static final Pattern SHADED_CLASS =
      Pattern.compile("io[./]flotilla[./]shaded([./][a-z0-9]+)+[./][A-Z][\\w$]*+(?!\\.class)");

  private final File jar;
  private final List<String> classes;

  ClientJarTest() throws Exception {
    jar =
        new File(FlotillaClient.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (JarFile file = new JarFile(jar)) {
      classes =
          file.stream()
              .map(JarEntry::getName)
              .filter(name -> name.endsWith(".class") && !name.equals("module-info.class"))
              .map(name -> name.replace(".class", "").replace('/', '.'))
              .toList();
    }
  }

  @Test
  void itHasNoForeignPackageAndNoServer() {
    assertEquals(List.of(), matching("(?!io.flotilla.(base|client|shaded|v1)).*"));
    assertEquals(List.of(), matching(".*(Disk|GrpcServerHost|GrpcWire|base.*Guard)"));
    assertTrue(jar.length() < 18_500_000, jar.length() + " bytes");
  }

  /** Follows every mention of a class, also in a string, from Flotilla's own and the services. */
  @Test
  void itLacksNoClassThatTheClientCanReach() throws Exception {
    Set<String> reached = new TreeSet<>(matching("io.flotilla.(?!shaded.(io|com|org)\\.).*"));
    module().provides().forEach(each -> reached.addAll(each.providers()));
    Deque<String> open = new ArrayDeque<>(reached);
    Set<String> missing = new TreeSet<>();
    try (JarFile file = new JarFile(jar)) {
      while (!open.isEmpty()) {
        String name = open.pop();
        JarEntry entry = file.getJarEntry(name.replace('.', '/') + ".class");
        if (entry == null) {
          missing.add(name);
          continue;
        }
        SHADED_CLASS
            .matcher(new String(file.getInputStream(entry).readAllBytes(), ISO_8859_1))
            .results()
            .map(MatchResult::group)
            // A name with dots is a string, with which a library may look for an optional class.
            .filter(found -> found.contains("/") || classes.contains(found))
            .map(found -> found.replace('/', '.'))
            .filter(reached::add)
            .forEach(open::add);
      }
    }
    assertEquals(Set.of(), missing);
  }

  /** Package-private members of base count too: their caller may come from flotilla-base. */
  @Test
  void noSignatureExposesARelocatedType() throws ClassNotFoundException {
    for (String name : matching("io.flotilla.(client|base)(?!.*Shaded).*")) {
      Class<?> type = Class.forName(name, false, getClass().getClassLoader());
      String visible = name.contains(".base.") ? "(?!private ).*" : "public .*";
      List<String> exposed =
          Stream.<Object[]>of(
                  type.getDeclaredMethods(),
                  type.getDeclaredConstructors(),
                  type.getDeclaredFields())
              .flatMap(Stream::of)
              .map(member -> name.contains(".base.") ? withTypeArguments(member) : "" + member)
              .filter(member -> type.toGenericString().matches(visible))
              .filter(member -> member.matches(visible + "[sS]haded.*"))
              .toList();
      assertEquals(List.of(), exposed);
    }
  }

  /** A caller casts a result to the type argument that its own jar has named. */
  private static String withTypeArguments(Object member) {
    return member instanceof Field field
        ? field.toGenericString()
        : ((Executable) member).toGenericString();
  }

  @Test
  void itsModuleExportsNoMachinery() {
    assertEquals(
        List.of(
            "io.flotilla.client",
            "io.flotilla.client.blocking",
            "io.flotilla.client.coordination",
            "io.flotilla.client.cut",
            "io.flotilla.client.feed",
            "io.flotilla.client.watch"),
        module().exports().stream()
            .filter(each -> !each.isQualified())
            .map(ModuleDescriptor.Exports::source)
            .filter(name -> name.matches("io.flotilla.(client|shaded).*"))
            .sorted()
            .toList());
  }

  @Test
  void itsModuleHasTheServicesOfTheClassPath() throws Exception {
    Map<String, List<String>> listed = new TreeMap<>();
    try (JarFile file = new JarFile(jar)) {
      for (JarEntry entry : Collections.list(file.entries())) {
        if (entry.getName().matches("META-INF/services/.+")) {
          listed.put(
              new File(entry.getName()).getName(),
              new String(file.getInputStream(entry).readAllBytes(), UTF_8).lines().toList());
        }
      }
    }
    Map<String, List<String>> provided = new TreeMap<>();
    module().provides().forEach(each -> provided.put(each.service(), each.providers()));
    assertEquals(listed, provided);
    assertEquals(listed.keySet(), module().uses());
  }

  @Test
  void itHasSourcesAndAJavadocForApplications() throws Exception {
    try (JarFile sources = new JarFile(jar.getPath().replace(".jar", "-sources.jar"));
        JarFile javadoc = new JarFile(jar.getPath().replace(".jar", "-javadoc.jar"))) {
      assertNotNull(sources.getEntry("io/flotilla/client/FlotillaClient.java"));
      assertNotNull(javadoc.getEntry("io/flotilla/client/FlotillaClient.html"));
      assertNull(javadoc.getEntry("io/flotilla/client/map/MapWatch.html"));
      assertNull(javadoc.getEntry("io/flotilla/client/call/Calls.html"));
    }
  }

  /** Netty would silently fall back to slower code. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void itsNativeLibrariesLoad() {
    Epoll.ensureAvailability();
    OpenSsl.ensureAvailability();
  }

  private ModuleDescriptor module() {
    return ModuleFinder.of(jar.toPath()).find("io.flotilla.client").orElseThrow().descriptor();
  }

  private List<String> matching(String pattern) {
    return classes.stream().filter(name -> name.matches(pattern)).toList();
  }
}
