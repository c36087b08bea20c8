import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares the libraries on a class path with a list in the format of sha256sum. Maven's own
 * trusted checksums cannot be limited to the libraries that a module ships. Arguments: verify or
 * renew, the list, the class path.
 */
final class Checksums {
  public static void main(String[] arguments) throws IOException, NoSuchAlgorithmException {
    Path list = Path.of(arguments[1]);
    Map<String, String> found = checksums(arguments[2]);
    switch (arguments[0]) {
      case "verify" -> verify(list, found);
      case "renew" -> renew(list, found);
      default -> fail("-Dchecksums must be verify or renew, not " + arguments[0]);
    }
  }

  private static Map<String, String> checksums(String classPath)
      throws IOException, NoSuchAlgorithmException {
    Map<String, String> found = new TreeMap<>();
    for (String entry : classPath.split(File.pathSeparator)) {
      Path jar = Path.of(entry);
      String name = jar.getFileName().toString();
      if (Files.isRegularFile(jar) && !name.startsWith("flotilla-")) {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
        if (found.put(name, HexFormat.of().formatHex(digest)) != null) {
          fail("two libraries are named " + name);
        }
      }
    }
    return found;
  }

  private static void verify(Path list, Map<String, String> found) throws IOException {
    List<String> problems = new ArrayList<>();
    for (String line : Files.exists(list) ? Files.readAllLines(list) : List.<String>of()) {
      String[] fields = line.strip().split(" +");
      String name = fields[fields.length - 1];
      if (!line.isBlank() && !found.containsKey(name)) {
        problems.add(name + " is not used");
      } else if (!line.isBlank() && !found.remove(name).equals(fields[0])) {
        problems.add(name + " has another checksum");
      }
    }
    found.keySet().forEach(name -> problems.add(name + " is not listed"));
    if (!problems.isEmpty()) {
      String advice = ". If you changed a dependency, run: mvn -q compile -Dchecksums=renew";
      fail(list + ": " + String.join(", ", problems) + advice);
    }
  }

  private static void renew(Path list, Map<String, String> found) throws IOException {
    StringBuilder text = new StringBuilder();
    found.forEach((name, checksum) -> text.append(checksum + "  " + name + "\n"));
    Files.writeString(list, text);
  }

  private static void fail(String message) {
    System.err.println("[ERROR] " + message);
    System.exit(1);
  }
}
