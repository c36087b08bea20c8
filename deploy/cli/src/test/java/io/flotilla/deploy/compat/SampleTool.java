package io.flotilla.deploy.compat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.v1.AppendRequest;
import io.flotilla.v1.OpenSessionResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;

/**
 * The steps of deploy/samples/make that no command offers. The script runs them with the jars of a
 * release, and the tests of this package repeat them with this build.
 */
final class SampleTool {
  private SampleTool() {}

  /** {@code append ENDPOINT KEY} or {@code state ENDPOINT}. */
  public static void main(String[] arguments) throws Exception {
    String endpoint = arguments[1];
    switch (arguments[0]) {
      case "append" -> System.out.println(append(endpoint, arguments[2], openSession(endpoint)));
      case "state" -> state(endpoint).forEach(System.out::println);
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  /**
   * What an export leaves out: the version of each key, and its shard's owner and epoch. Leased
   * keys are omitted, because they end after nine years.
   */
  static List<String> state(String endpoint) {
    try (FlotillaClient client = FlotillaClient.connect(endpoint)) {
      ShardMap map = client.admin().query(-1).join();
      return client.scan(Range.all().pageSize(10_000)).join().rows().stream()
          .filter(row -> !row.key().toStringUtf8().endsWith("/leased"))
          .map(row -> {
            var shard = map.shards().get(map.shardOf(row.key()));
            String key = HexFormat.of().formatHex(row.key().toByteArray());
            return key + " " + row.value().version() + " " + shard.owner() + " " + shard.epoch();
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
