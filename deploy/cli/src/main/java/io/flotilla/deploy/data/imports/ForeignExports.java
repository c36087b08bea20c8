package io.flotilla.deploy.data.imports;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the files of other stores. The values in their JSON are base64 under plain names, so a
 * user who only removed the refused fields would store the encoded text.
 */
final class ForeignExports {
  /** The telling fields follow the first key at the latest. */
  private static final int START_BYTES = 16 << 10;

  private static final Pattern RDB = Pattern.compile("REDIS\\d{4}|VALKEY\\d{3}");

  /** The first field of an RDB file is the version that wrote it, after a byte for its length. */
  private static final Pattern RDB_WRITER = Pattern.compile("(?s)(redis|valkey)-ver.(\\d+\\.\\d+)");

  private record Shape(Pattern mark, String name, String filter) {}

  /** Each filter takes the whole export, and also its records one to a line. */
  private static final List<Shape> SHAPES =
      List.of(
          new Shape(
              Pattern.compile("\"(create|mod)_revision\"\\s*:"),
              "the JSON of etcd, whose keys and values are base64 and whose leases cannot be imported",
              "select(.key?) | {key_b64: .key, value_b64: (.value // \"\")}"),
          new Shape(
              Pattern.compile("\"LockIndex\"\\s*:"),
              "a response of Consul's HTTP API, whose values are base64",
              "select(.Key?) | {key: .Key, value_b64: (.Value // \"\")}"),
          new Shape(
              Pattern.compile("\"flags\"\\s*:\\s*\\d+\\s*,\\s*\"(key|value)\"\\s*:"),
              "an export of Consul, whose values are base64",
              "select(.key?) | {key, value_b64: .value}"));

  private ForeignExports() {}

  /** How to convert a refused file, if its start has a known shape. */
  static Optional<String> adviceFor(InputStream file) throws IOException {
    // Without its zero bytes, the UTF-16 that PowerShell writes has the same names.
    String start =
        new String(file.readNBytes(START_BYTES), StandardCharsets.ISO_8859_1).replace("\0", "");
    if (RDB.matcher(start).lookingAt()) {
      return Optional.of(rdbAdvice(start));
    }
    return SHAPES.stream()
        .filter(shape -> shape.mark().matcher(start).find())
        .findFirst()
        .map(shape ->
            "this looks like "
                + shape.name()
                + "; convert it to jsonl with jq -c '.. | "
                + shape.filter()
                + "'");
  }

  /** Redis cannot load a file of Valkey 9, nor Valkey one of Redis 7.4, nor either a newer one. */
  private static String rdbAdvice(String start) {
    Matcher writer = RDB_WRITER.matcher(start);
    boolean isNamed = writer.find();
    boolean isValkey = start.startsWith("VALKEY") || (isNamed && writer.group(1).equals("valkey"));
    return "this is an RDB file of "
        + (isValkey ? "Valkey" : "Redis")
        + (isNamed ? " " + writer.group(2) : "")
        + "; serve it with that version or a newer one, as in '"
        + (isValkey ? "valkey" : "redis")
        + "-server --bind 127.0.0.1 --port 6390 --save \"\" --dir FOLDER --dbfilename NAME',"
        + " and run 'flotilla import --from redis://127.0.0.1:6390'";
  }
}
