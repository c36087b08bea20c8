package io.flotilla.deploy.data.imports;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes the files of other stores. The values in their JSON are base64 under plain names, so a
 * user who only removed the refused fields would store the encoded text.
 */
final class ForeignExports {
  /** The telling fields follow the first key at the latest. */
  private static final int START_BYTES = 16 << 10;

  private static final Pattern RDB = Pattern.compile("REDIS\\d{4}|VALKEY\\d{3}");

  private static final String RDB_ADVICE =
      "this is an RDB file of Redis; serve it with 'redis-server --bind 127.0.0.1 --port 6390"
          + " --save \"\" --dir FOLDER --dbfilename NAME', and run 'flotilla import --from redis://127.0.0.1:6390'";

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
              "an answer of Consul's HTTP API, whose values are base64",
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
      return Optional.of(RDB_ADVICE);
    }
    return SHAPES.stream()
        .filter(shape -> shape.mark().matcher(start).find())
        .findFirst()
        .map(
            shape ->
                "this looks like "
                    + shape.name()
                    + "; convert it to jsonl with jq -c '.. | "
                    + shape.filter()
                    + "'");
  }
}
