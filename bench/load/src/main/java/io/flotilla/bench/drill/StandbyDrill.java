package io.flotilla.bench.drill;

import com.google.protobuf.ByteString;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.request.Requests;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Mirrors transfers and fencing tokens to a standby, during kills on both sides and of the mirror.
 * Then the primary is lost, and the standby is promoted.
 */
final class StandbyDrill {
  private static final int TOKEN_KEYS = 32;
  private static final long TOKEN_PAUSE_MILLIS = 20;

  private final DrillContext stage;
  private final Toolbox tools;
  private final String endpoint;
  private final FlotillaClient standby;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong highestToken = new AtomicLong();
  private final MirrorService mirror;

  private StandbyDrill(DrillContext stage, String endpoint, FlotillaClient standby)
      throws IOException {
    this.stage = stage;
    this.tools = stage.site().toolbox();
    this.endpoint = endpoint;
    this.standby = standby;
    this.mirror = new MirrorService(stage, String.join(",", stage.site().endpoints()), endpoint);
  }

  static void play(DrillContext stage) throws IOException {
    String endpoint = stage.site().toolbox().newCluster();
    ClientConfig config = ClientConfig.of(stage.site().endpoints());
    try (FlotillaClient standby = FlotillaClient.connect(endpoint);
        FlotillaClient primary = FlotillaClient.connect(config)) {
      StandbyDrill drill = new StandbyDrill(stage, endpoint, standby);
      try {
        drill.threads.execute(() -> drill.takeTokens(primary));
        drill.run();
      } finally {
        drill.threads.shutdownNow();
        drill.mirror.close();
      }
    }
  }

  private void run() throws IOException {
    List<Banks> banks = new ArrayList<>();
    List<String> owed = new ArrayList<>();
    Transfers.during(
        stage,
        transfers -> {
          banks.add(transfers.banks());
          mirror.catchUp(standby);
          MovesAmongKills faults = new MovesAmongKills(stage);
          do {
            faults.killOne();
            disturbStandby();
          } while (stage.goesOn());
          owed.addAll(transfers.banks().acknowledged());
          mirror.catchUp(standby);
          // A mirror would demote the returning primary, whose clients must stay there.
          mirror.kill();
          losePrimary(stage, endpoint);
        });
    Map<String, String> copy = new FinalChecks(stage, standby).export(Banks.PREFIX);
    banks
        .get(0)
        .problemsOfMoment(copy, owed)
        .forEach(what -> stage.problem("on the standby, " + what));
    checkTokens();
  }

  private void disturbStandby() throws IOException {
    RecordedLoad.Fault fault = stage.fault("a crash of the standby, and a kill of its mirror");
    tools.crash(endpoint);
    mirror.catchUp(standby);
    mirror.kill();
    mirror.keep();
    fault.over();
  }

  /** The primary returns after the promotion, because the drill ends with checks of its history. */
  static void losePrimary(DrillContext stage, String standby) throws IOException {
    RecordedLoad.Fault fault = stage.fault("the loss of the primary, and the promotion");
    for (int node : stage.site().nodes()) {
      stage.servers().kill(node);
    }
    Instant lost = Instant.now();
    Toolbox.Outcome promotion =
        stage.site().toolbox().flotilla("ctl", "promote", "--endpoints", standby);
    if (promotion.exit() == 0) {
      stage.note(
          String.format(
              Locale.ROOT,
              "promoted in %d ms, at a moment %d ms before the loss",
              Duration.between(lost, Instant.now()).toMillis(),
              Duration.between(Instant.parse(promotion.out()), lost).toMillis()));
    } else {
      stage.problem("the promotion has failed: " + promotion.err());
    }
    for (int node : stage.site().nodes()) {
      stage.servers().launch(node);
    }
    for (int node : stage.site().nodes()) {
      stage.servers().await(node);
    }
    fault.over();
  }

  private void takeTokens(FlotillaClient primary) {
    try {
      for (int turn = 0; ; turn++) {
        highestToken.accumulateAndGet(
            token(primary, turn).exceptionally(failure -> 0L).join(), Math::max);
        Thread.sleep(TOKEN_PAUSE_MILLIS);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** This also counts the tokens that the primary has issued after its return. */
  private void checkTokens() {
    if (!stage.problems().isEmpty()) {
      return;
    }
    long lowest =
        IntStream.range(0, TOKEN_KEYS)
            .mapToLong(turn -> stage.ask(() -> token(standby, turn)))
            .min()
            .orElseThrow();
    long issued = highestToken.get();
    if (issued == 0 || lowest <= issued) {
      stage.problem(
          "the standby issues the token " + lowest + ", and the primary has issued " + issued);
    }
    stage.note(
        "tokens up to " + issued + " on the primary, and from " + lowest + " on the standby");
  }

  private static CompletableFuture<Long> token(FlotillaClient client, int turn) {
    ByteString key = ByteString.copyFromUtf8("token/" + turn % TOKEN_KEYS);
    return client.call(key, () -> Requests.put(key, key), outcome -> outcome.getPut().getVersion());
  }
}
