package io.flotilla.deploy.playground;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Reasons;
import io.flotilla.bench.drill.RetryingAdmin;
import io.flotilla.bench.drill.history.Judgement;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.MoveMessage;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Changes a cluster and injects faults under client load: loads keys, adds a group, moves shards,
 * and kills and restarts a leader. Reports the cost of each step, then checks the clients' history.
 * One thread.
 */
final class Demo {
  private static final int CLIENTS = 24;
  private static final long THINK_NANOS = TimeUnit.MILLISECONDS.toNanos(8);
  private static final long CALM_MILLIS = 4_000;
  private static final long AFTER_MOVES_MILLIS = 1_500;
  private static final long LEADERLESS_MILLIS = 5_000;

  /** The deadline of each initial write. All must succeed, even on a very busy machine. */
  private static final Duration LOAD_MAX = Duration.ofMinutes(2);

  private static final int IN_FLIGHT_MAX = 256;
  private static final int MOVED_SHARDS = 16;

  private final Playground playground;
  private final Shell shell;
  private final DemoReport report;

  Demo(Playground playground, Shell shell) {
    this.playground = playground;
    this.shell = shell;
    this.report = new DemoReport(shell);
  }

  /** Runs all of it; the result is the exit code. */
  int run() throws IOException {
    try {
      return play();
    } catch (CompletionException failure) {
      // An admin call failed. Failures of client calls are part of the demo's report.
      throw failure.getCause() instanceof FlotillaException
          ? CommandFailure.of(Exit.NO, "the cluster does not respond: %s", Reasons.of(failure))
          : failure;
    }
  }

  private int play() throws IOException {
    ClientConfig config =
        ClientConfig.of(playground.layout().endpoints()).withTls(playground.tls());
    SortedMap<String, String> names = UnicodeNames.all();
    try (FlotillaClient client = FlotillaClient.connect(config.withDeadline(LOAD_MAX));
        FlotillaClient loadClient = FlotillaClient.connect(config);
        RecordedLoad load =
            new RecordedLoad(
                loadClient,
                names,
                new RecordedLoad.Habits(THINK_NANOS, new SecureRandom().nextLong(), "", false),
                playground.layout().dir().resolve("demo-history.jsonl"))) {
      load(client, names);
      RetryingAdmin operator = new RetryingAdmin(client.admin());
      load.start(CLIENTS);
      report.head(CLIENTS);
      Await.pause(CALM_MILLIS);
      report.step("nothing changes", load.step());
      addGroup(operator, load);
      moveShards(operator, load);
      killLeader(operator, load);
      report.step("every key is read once more", load.finish());
      return judge(operator, load);
    }
  }

  private void load(FlotillaClient client, SortedMap<String, String> names) {
    long start = System.nanoTime();
    ArrayDeque<CompletableFuture<Void>> inFlight = new ArrayDeque<>();
    for (Map.Entry<String, String> each : names.entrySet()) {
      while (inFlight.size() >= IN_FLIGHT_MAX) {
        inFlight.remove().join();
      }
      inFlight.add(
          client.put(
              ByteString.copyFromUtf8(each.getKey()), ByteString.copyFromUtf8(each.getValue())));
    }
    inFlight.forEach(CompletableFuture::join);
    double seconds = (System.nanoTime() - start) / 1e9;
    report.line(
        "loaded %d Unicode names in %.1f s (%.0f/s)",
        names.size(), seconds, names.size() / seconds);
  }

  private void addGroup(RetryingAdmin operator, RecordedLoad load) {
    ShardMap map = operator.map();
    int gid = map.groups().lastKey() + 1;
    JoinRequest join = JoinRequest.newBuilder().addGroups(playground.layout().group(gid)).build();
    load.fault("group " + gid + " joins");
    long moves = operator.lastMove();
    operator.ask(admin -> admin.join(join));
    settle(operator);
    Await.pause(AFTER_MOVES_MILLIS);
    report.step("group " + gid + " joins, " + moved(operator, moves), load.step());
  }

  private void moveShards(RetryingAdmin operator, RecordedLoad load) {
    ShardMap map = operator.map();
    int from = map.groups().firstKey();
    int to = map.groups().lastKey();
    load.fault("shards of group " + from + " move to group " + to);
    long moves = operator.lastMove();
    int asked = 0;
    for (int shard = 0; shard < map.shardCount() && asked < MOVED_SHARDS; shard++) {
      if (map.shard(shard).owner() == from) {
        int moved = shard;
        operator.ask(admin -> admin.move(moved, to));
        asked++;
      }
    }
    settle(operator);
    Await.pause(AFTER_MOVES_MILLIS);
    report.step("moves by hand, " + moved(operator, moves), load.step());
  }

  private void killLeader(RetryingAdmin operator, RecordedLoad load) throws IOException {
    List<GroupStatusMessage> led = new ArrayList<>();
    until(operator, "a group has a leader", () -> led.addAll(ledGroups(operator)));
    GroupStatusMessage group =
        Collections.max(led, Comparator.comparingInt(GroupStatusMessage::getShards));
    int node = group.getLeader();
    load.fault("node " + node + " is killed");
    playground.servers().kill(node);
    Await.pause(LEADERLESS_MILLIS);
    report.step("kill -9 of node " + node + ", leader of group " + group.getGid(), load.step());
    load.fault("node " + node + " is started again");
    playground.servers().start(node);
    awaitStart(node);
    playground.announce();
    Await.pause(AFTER_MOVES_MILLIS);
    report.step("node " + node + " is started again", load.step());
  }

  private static List<GroupStatusMessage> ledGroups(RetryingAdmin operator) {
    return operator.ask(admin -> admin.status()).getGroupsList().stream()
        .filter(each -> each.getLeader() != 0)
        .toList();
  }

  private void awaitStart(int node) {
    Readiness readiness =
        new Readiness(playground.layout().admins().get(node - 1), playground.tls());
    try {
      new StartWait(playground.servers(), List.of(node), line -> shell.say("playground: %s", line))
          .until("node " + node + " has caught up", readiness::isReady);
    } catch (CommandFailure dead) {
      throw CommandFailure.of(Exit.NO, "%s", Reasons.of(dead));
    }
  }

  private int judge(RetryingAdmin operator, RecordedLoad load) throws IOException {
    if (load.unread() > 0) {
      throw CommandFailure.of(Exit.NO, "%d keys could not be read at the end", load.unread());
    }
    Judgement judgement = load.judge();
    boolean isOwned = RetryingAdmin.isOwned(operator.map());
    report.line(isOwned ? "every shard has one owner" : "NOT every shard is where it should be");
    report.line("%s", judgement.text());
    return switch (judgement.kind()) {
      case LINEARIZABLE -> isOwned ? Exit.DONE : Exit.NO;
      case VIOLATION -> Exit.NO;
      case UNDECIDED -> Exit.UNDECIDED;
    };
  }

  private static void settle(RetryingAdmin operator) {
    until(operator, "every shard has arrived", () -> RetryingAdmin.isOwned(operator.map()));
  }

  private static String moved(RetryingAdmin operator, long before) {
    var moves =
        operator.ask(admin -> admin.moves(true)).getMovesList().stream()
            .filter(move -> move.getId() > before)
            .toList();
    double pause = moves.stream().mapToDouble(MoveMessage::getPauseMs).max().orElse(0);
    return String.format(
        Locale.ROOT, "%d shards moved, longest pause %.0f ms", moves.size(), pause);
  }

  private static void until(RetryingAdmin operator, String what, BooleanSupplier isSo) {
    Optional<String> left = operator.until(isSo);
    if (left.isPresent()) {
      throw CommandFailure.of(Exit.NO, "timed out waiting until %s: %s", what, left.get());
    }
  }
}
