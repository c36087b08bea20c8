import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the libraries that other libraries carry inside their jars to a CycloneDX list, as nested
 * components. No pom names them, so a scanner would miss their flaws. Argument: the list.
 */
final class Embedded {
  /** Its jar has Netty's version in META-INF. Netty's BOM names that version's tcnative. */
  private static final String GRPC = "pkg:maven/io.grpc/grpc-netty-shaded@1.86.0";

  private static final String NETTY = "4.2.17.Final";
  private static final String TCNATIVE = "2.0.81.Final";

  /** The manifest of netty-tcnative-boringssl-static names these two. */
  private static final String BORINGSSL = "0226f30467f540a3f62ef48d453f93927da199b6";

  private static final String APR = "1.7.5";

  /** The names of its packages have the version of its protobuf. */
  private static final String PROMETHEUS =
      "pkg:maven/io.prometheus/prometheus-metrics-exposition-formats@1.10.0";

  private static final String PROTOBUF = "4.36.2";

  /** Its class PackageVersion has the version of its Jackson. */
  private static final String AWS =
      "pkg:maven/software.amazon.awssdk/third-party-jackson-core@2.61.10";

  private static final String JACKSON = "2.21.10";

  /** Its jar has the pom of its Commons Logging. bench/ycsb replaces its Jackson. */
  private static final String HTRACE = "pkg:maven/org.apache.htrace/htrace-core4@4.1.0-incubating";

  private static final String LOGGING = "1.1.1";

  private static final String APACHE = "Apache-2.0";
  private static final String NETTY_MODULES =
      "buffer codec-base codec-compression codec-http codec-http2 codec-socks common handler"
          + " handler-proxy resolver transport transport-classes-epoll transport-native-epoll"
          + " transport-native-unix-common";

  public static void main(String[] arguments) throws IOException {
    Path list = Path.of(arguments[0]);
    // An offline build writes no list, and leaves an earlier one as it is.
    if (!Files.exists(list) || Files.readString(list).contains(BORINGSSL)) {
      return;
    }
    List<String> inGrpc = new ArrayList<>();
    for (String module : NETTY_MODULES.split(" ")) {
      inGrpc.add(component("maven", "io.netty", "netty-" + module, NETTY, APACHE));
    }
    inGrpc.add(component("maven", "io.netty", "netty-tcnative-boringssl-static", TCNATIVE, APACHE));
    inGrpc.add(component("github", "google", "boringssl", BORINGSSL, APACHE));
    inGrpc.add(component("github", "apache", "apr", APR, APACHE));
    String protobuf =
        component("maven", "com.google.protobuf", "protobuf-java", PROTOBUF, "BSD-3-Clause");
    String text = nest(Files.readString(list), GRPC, inGrpc);
    String jackson =
        component("maven", "com.fasterxml.jackson.core", "jackson-core", JACKSON, APACHE);
    String logging = component("maven", "commons-logging", "commons-logging", LOGGING, APACHE);
    text = nest(text, PROMETHEUS, List.of(protobuf));
    text = nest(text, AWS, List.of(jackson));
    Files.writeString(list, nest(text, HTRACE, List.of(logging)));
  }

  private static String nest(String list, String carrier, List<String> components) {
    String name = carrier.substring(0, carrier.indexOf('@') + 1);
    Matcher found =
        Pattern.compile("\"purl\"\\s*:\\s*\"(" + Pattern.quote(name) + "[^?\"]*)").matcher(list);
    if (!found.find()) {
      return list;
    }
    if (!found.group(1).equals(carrier)) {
      System.err.println("[ERROR] update .build/Embedded.java for " + found.group(1));
      System.exit(1);
    }
    return list.substring(0, found.start())
        + "\"components\" : [\n"
        + String.join(",\n", components)
        + "\n      ],\n      "
        + list.substring(found.start());
  }

  private static String component(
      String type, String group, String name, String version, String licence) {
    return """
            { "type" : "library", "group" : "%2$s", "name" : "%3$s", "version" : "%4$s", \
    "purl" : "pkg:%1$s/%2$s/%3$s@%4$s", "licenses" : [ { "license" : { "id" : "%5$s" } } ] }\
    """
        .formatted(type, group, name, version, licence);
  }
}
