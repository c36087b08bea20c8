package io.flotilla.deploy.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flotilla.base.text.Plural;
import io.flotilla.bench.load.KeyNames;
import io.flotilla.bench.load.LoadRun;
import io.flotilla.bench.load.Protocol;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Shell;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/** What becomes of the keys of {@code flotilla bench}, however it ends. */
final class BenchKeys {
  private final Shell shell;
  private final ClientConfig cluster;
  private final Protocol protocol;
  private final boolean cleans;
  private final CountDownLatch finished = new CountDownLatch(1);
  private Optional<FlotillaException> failure = Optional.empty();

  BenchKeys(Shell shell, ClientConfig cluster, Protocol protocol, boolean cleans) {
    this.shell = shell;
    this.cluster = cluster;
    this.protocol = protocol;
    this.cleans = cleans;
  }

  /**
   * Runs on the thread of a signal, and the process ends when it returns. A history needs the
   * pending operations, because a read may already have seen one of them.
   */
  void interrupt(LoadRun run) {
    if (cleans || run.isRecorded()) {
      shell.say("stopping, and %s", cleans ? "cleaning up" : "completing the history");
      run.cancel();
      Uninterruptibles.awaitUninterruptibly(finished);
    }
    sayIfKept();
  }

  /** Removes the keys, if that is wanted. The load must have ended. */
  void finish() {
    try {
      if (cleans) {
        clean();
      }
    } finally {
      finished.countDown();
    }
  }

  /** Why the keys could not be removed. It is kept for the end, so that it hides no verdict. */
  Optional<FlotillaException> failure() {
    return failure;
  }

  void sayIfKept() {
    if (!cleans) {
      String removal = "; --clean or 'delete --prefix " + KeyNames.PREFIX + "' removes them";
      shell.say(
          "the keys that start with %s stay for --no-preload%s",
          KeyNames.PREFIX, protocol == Protocol.ETCD ? "" : removal);
    }
  }

  private void clean() {
    try (FlotillaClient client = FlotillaClient.connect(cluster)) {
      long count = Await.end(client.deleteRange(Range.prefix(KeyNames.PREFIX)));
      shell.say(
          "removed %s with %s",
          Plural.of(count, "key that starts", "keys that start"), KeyNames.PREFIX);
    } catch (FlotillaException failed) {
      shell.warn("--clean has failed, so keys that start with " + KeyNames.PREFIX + " may stay");
      failure = Optional.of(failed);
    }
  }
}
