package io.flotilla.bench.drill;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Transfers money while shards move, and servers are killed and cut off in turns. */
final class Transfers {
  private static final int TELLERS = 16;
  private static final int AUDIT_EVERY = 8;
  private static final long THINK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final DrillContext context;
  private final ClientConfig config;
  private final Banks banks = new Banks();
  private volatile FlotillaClient client;
  private volatile boolean isOver;

  private Transfers(DrillContext context) {
    this.context = context;
    this.config = ClientConfig.of(context.site().endpoints()).withTls(context.site().tls());
    this.client = FlotillaClient.connect(config);
  }

  /** What happens to the cluster while the money moves. */
  interface Script {
    void play(Transfers transfers) throws IOException;
  }

  static void play(DrillContext context) throws IOException {
    during(context, Transfers::killAndCut);
  }

  /** Transfers money until {@code script} ends, and then checks all accounts. */
  static Banks during(DrillContext context, Script script) throws IOException {
    Transfers drill = new Transfers(context);
    try {
      openAccounts(context, drill.client, drill.banks);
      drill.run(script);
      drill.judge();
      return drill.banks;
    } finally {
      drill.client.close();
    }
  }

  /** Conditional, because a repeated call may arrive after the first transfers. */
  static void openAccounts(DrillContext context, FlotillaClient client, Banks banks) {
    ByteString balance = copyFromUtf8(Long.toString(Ledger.OPENING_BALANCE));
    forEachAccount(context, banks, account -> client.putIfVersion(account, balance, 0));
  }

  private void run(Script script) throws IOException {
    ExecutorService threads = Executors.newFixedThreadPool(TELLERS);
    List<CompletableFuture<Void>> tellers =
        context
            .random()
            .longs(TELLERS)
            .mapToObj(
                seed -> CompletableFuture.runAsync(() -> work(new SplittableRandom(seed)), threads))
            .toList();
    try {
      script.play(this);
      context.settle();
    } finally {
      isOver = true;
      threads.shutdown();
    }
    tellers.forEach(CompletableFuture::join);
  }

  Banks banks() {
    return banks;
  }

  private void killAndCut() throws IOException {
    MovesAmongKills faults = new MovesAmongKills(context);
    do {
      faults.killOne();
      replaceClient();
      faults.cutOne();
    } while (context.goesOn());
  }

  /** Closes the client during its transactions, which leaves their locks to the servers. */
  private void replaceClient() {
    FlotillaClient old = client;
    client = FlotillaClient.connect(config);
    old.close();
  }

  private void work(RandomGenerator random) {
    while (!isOver) {
      int bank = random.nextInt(Banks.COUNT);
      if (random.nextInt(AUDIT_EVERY) == 0) {
        banks.audit(client, bank);
      } else {
        banks.transfer(client, bank, random);
      }
      LockSupport.parkNanos(THINK_NANOS);
    }
  }

  private void judge() {
    if (!banks.hasAnswers()) {
      context.problem("no transfer or no audit completed during the faults");
    }
    // Balances also add up if all transactions have failed since the first fault.
    IntStream.range(0, Banks.COUNT)
        .forEach(bank ->
            context.until(
                "bank " + bank + " serves",
                () ->
                    !context.problems().isEmpty() || banks.serves(client, bank, context.random())));
    fence(context, client, banks);
    checkAccounts(context, client, banks);
  }

  /**
   * A write waits for every lock. Its new version also stops transfers that are still under way.
   */
  static void fence(DrillContext context, FlotillaClient client, Banks banks) {
    forEachAccount(context, banks, account -> client.append(account, ByteString.EMPTY));
  }

  /** Compares the accounts with the ledger, when no transfer can take effect any more. */
  static void checkAccounts(DrillContext context, FlotillaClient client, Banks banks) {
    Map<String, String> stored = new FinalChecks(context, client).export(banks.prefix());
    banks.problems(stored).forEach(context::problem);
    context.note(banks.summary(stored));
  }

  private static void forEachAccount(
      DrillContext context, Banks banks, Function<ByteString, CompletableFuture<?>> call) {
    context.ask(() ->
        CompletableFuture.allOf(
            banks.accounts().stream()
                .map(ByteString::copyFromUtf8)
                .map(call)
                .toArray(CompletableFuture<?>[]::new)));
  }
}
