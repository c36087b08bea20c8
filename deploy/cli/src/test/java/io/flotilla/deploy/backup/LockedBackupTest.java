package io.flotilla.deploy.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.Caller;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.request.PublicApi;
import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.cli.CommandTree;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.SingleNode;
import io.flotilla.v1.OpId;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code ctl backup} below feature level 4, where there is no cut and a lock may outlast the wait.
 */
@Tag("process")
final class LockedBackupTest {
  private static final long TIMEOUT_NANOS = 10_000_000_000L;
  private static final ByteString KEY = ByteString.copyFromUtf8("locked");

  @Test
  void itIsMarkedAndRestoredOnlyByForce(@TempDir Path temp) throws IOException {
    try (SingleNode node =
            new SingleNode(temp.resolve("cluster"), false, "upgrade:\n  feature-level: 3\n");
        FlotillaClient client = FlotillaClient.connect(node.endpoint())) {
      Transaction write = Transaction.always().then(Transaction.put(KEY, KEY));
      client.transact(write).join();
      String series = temp.resolve("series").toString();
      CommandResult plain = node.run("ctl", "backup", "--into", series);
      assertThat(plain.exit()).isOne();
      assertThat(plain.err()).contains("saved 1 record", "is not a consistent cut", "level 4");
      ShardMap map = client.admin().query(-1).join();

      CommandResult backup = backUp(node, series, () -> prepare(node, map, write));

      assertThat(backup.exit()).isOne();
      assertThat(backup.out()).isEmpty();
      String groups = "groups [" + map.shard(map.shardOf(KEY)).owner() + "]";
      assertThat(backup.err()).contains(groups + " had unresolved");
      String saved = backup.err().replaceFirst("(?s).*flotilla: (.*-unresolved): .*", "$1");
      CommandResult refused = node.run("ctl", "restore", saved, "--overwrite");
      assertThat(refused.exit()).isOne();
      assertThat(refused.err())
          .hasLineCount(1)
          .contains(groups + " had unresolved", "--accept-incomplete");
      assertThat(
              node.run(
                      "ctl", "restore", saved, "--accept-incomplete", "--overwrite", "--timeout=1s")
                  .err())
          .contains("warning: " + saved + ": may lack acknowledged writes")
          .contains("warning: the cluster is below feature level 4");
    }
  }

  /** A lock lasts only seconds, so it is taken when the command has given up on a cut. */
  private static CommandResult backUp(SingleNode node, String series, Runnable lock) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    PrintStream locking =
        new PrintStream(err, false, UTF_8) {
          @Override
          public void write(byte[] bytes, int from, int length) {
            super.write(bytes, from, length);
            if (new String(bytes, from, length, UTF_8).contains("saving each group")) {
              lock.run();
            }
          }
        };
    Map<String, String> env = Map.of("FLOTILLA_ENDPOINTS", node.endpoint());
    Shell shell =
        new Shell(
            InputStream.nullInputStream(), new PrintStream(out, true, UTF_8), locking, env, false);
    int exit = new CommandTree(shell).run("ctl", "backup", "--into", series, "--keep", "1");
    return new CommandResult(exit, out.toString(UTF_8), err.toString(UTF_8));
  }

  private static void prepare(SingleNode node, ShardMap map, Transaction write) {
    int shard = map.shardOf(KEY);
    Operation.Builder operation =
        Operation.newBuilder()
            .setGroup(map.shard(shard).owner())
            .setShard(shard)
            .setShardCount(map.shardCount())
            .setRemainingNanos(TIMEOUT_NANOS);
    operation
        .getPrepareBuilder()
        .setPart(write.request())
        .setHome(shard ^ 1)
        .setHoldMillis(TransactionLimits.HOLD_MILLIS_MAX)
        .setTransaction(
            OpId.newBuilder().setSession(Long.MAX_VALUE).setSeq(1).setFirstIncomplete(1));
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT)) {
      Outcome outcome =
          Caller.direct(rpc)
              .whenConnected()
              .ask(node.endpoint(), PublicApi.Kv.FORWARDED, operation.build(), TIMEOUT_NANOS)
              .join()
              .response()
              .orElseThrow();
      assertThat(outcome.getPrepare().hasVote()).as("%s", outcome).isTrue();
    }
  }
}
