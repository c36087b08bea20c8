package io.flotilla.deploy.compat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.AppendRequest;
import io.flotilla.v1.OpenSessionResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The steps of deploy/samples/make that no command offers. The script runs them with the jars of a
 * release, and the tests of this package repeat them with this build.
 */
final class SampleTool {
  private SampleTool() {}

  /**
   * {@code append ENDPOINT KEY}, {@code state ENDPOINT} or {@code lists ENDPOINT ADMIN CHECKOUT
   * DIR}.
   */
  public static void main(String[] arguments) throws Exception {
    String endpoint = arguments[1];
    switch (arguments[0]) {
      case "append" -> System.out.println(append(endpoint, arguments[2], openSession(endpoint)));
      case "state" -> state(endpoint).forEach(System.out::println);
      case "lists" -> {
        for (var list : lists(endpoint, arguments[2], Path.of(arguments[3])).entrySet()) {
          Files.write(Path.of(arguments[4], list.getKey()), list.getValue());
        }
      }
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  /** Everything that a release offers to programs, by the name of its file. */
  static Map<String, SortedSet<String>> lists(String endpoint, String admin, Path checkout)
      throws Exception {
    return Map.of(
        "java.txt", JavaApi.list(),
        "commands.txt", CommandApi.commands(),
        "settings.txt", CommandApi.settings(),
        "wire.txt", WireApi.list(endpoint),
        "routes.txt", AdminApi.routes(admin),
        "metrics.txt", AdminApi.metrics(checkout));
  }

  /**
   * What an export leaves out: the version of each key, and its shard's owner and epoch. Leased
   * keys are omitted, because they end after nine years.
   */
  static List<String> state(String endpoint) {
    try (FlotillaClient client = FlotillaClient.connect(endpoint)) {
      ShardMap map = client.admin().query(-1).join();
      return client.scan(ByteString.EMPTY, 10_000, Optional.empty()).join().rows().stream()
          .filter(row -> !row.key().toStringUtf8().endsWith("/leased"))
          .map(
              row -> {
                var shard = map.shards().get(map.shardOf(row.key()));
                String key = HexFormat.of().formatHex(row.key().toByteArray());
                return key
                    + " "
                    + row.value().version()
                    + " "
                    + shard.owner()
                    + " "
                    + shard.epoch();
              })
          .toList();
    }
  }

  /** Sends a session's first operation, an append. Returns the key, the session and the version. */
  static String append(String endpoint, String key, long session) throws IOException {
    try (SampleSession calls = new SampleSession(endpoint, session)) {
      ByteString bytes = ByteString.copyFromUtf8(key);
      AppendRequest.Builder append = AppendRequest.newBuilder().setKey(bytes).setValue(bytes);
      Outcome outcome =
          calls.execute(
              calls.shardOf(key), Operation.newBuilder().setOp(calls.id()).setAppend(append));
      return key + " " + session + " " + outcome.getAppend().getVersion();
    }
  }

  static long openSession(String endpoint) throws IOException {
    try (RawClient node = new RawClient(endpoint)) {
      return OpenSessionResponse.parseFrom(node.ask("flotilla.v1.Kv/OpenSession", ByteString.EMPTY))
          .getSession();
    }
  }
}
