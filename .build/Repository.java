import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Lays out the libraries for applications as a Maven repository. Maven warns at length of each file
 * without a checksum. Arguments: the checkout, its version, and the folder to fill.
 */
final class Repository {
  /** The folder of each artifact. */
  private static final Map<String, String> MODULES =
      Map.of(
          "flotilla", ".",
          "flotilla-client", "common/client",
          "flotilla-embedded", "deploy/embedded",
          "flotilla-spring-boot-starter", "deploy/spring-boot-starter",
          "flotilla-telemetry", "deploy/telemetry",
          "flotilla-testkit", "deploy/testkit");

  public static void main(String[] arguments) throws IOException, NoSuchAlgorithmException {
    String version = arguments[1];
    Path repository = Files.createDirectories(Path.of(arguments[2]));
    try (Stream<Path> old = Files.walk(repository)) {
      for (Path each : old.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
    for (String artifact : MODULES.keySet()) {
      Path module = Path.of(arguments[0], MODULES.get(artifact));
      Path folder = repository.resolve(Path.of("io/flotilla", artifact, version));
      String name = artifact + "-" + version;
      add(module.resolve("pom.xml"), Files.createDirectories(folder).resolve(name + ".pom"));
      if (!artifact.equals("flotilla")) {
        try (DirectoryStream<Path> jars =
            Files.newDirectoryStream(module.resolve("target"), name + "{,-sources,-javadoc}.jar")) {
          for (Path jar : jars) {
            add(jar, folder.resolve(jar.getFileName()));
          }
        }
      }
    }
  }

  private static void add(Path source, Path copy) throws IOException, NoSuchAlgorithmException {
    byte[] bytes = Files.readAllBytes(source);
    Files.write(copy, bytes);
    byte[] checksum = MessageDigest.getInstance("SHA-1").digest(bytes);
    Files.writeString(Path.of(copy + ".sha1"), HexFormat.of().formatHex(checksum));
  }
}
