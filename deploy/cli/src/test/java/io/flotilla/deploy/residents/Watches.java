package io.flotilla.deploy.residents;

import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import java.util.concurrent.CompletableFuture;

/** Follows its keys with a watch. */
final class Watches extends ChangeReader {
  private CompletableFuture<Watch> watch = new CompletableFuture<>();

  Watches() {
    super("watches");
  }

  @Override
  CompletableFuture<?> start(Home home, WatchToken from) {
    watch = home.client().watch(WatchSpec.prefix(prefix).withPrevious().from(from));
    return watch;
  }

  @Override
  void readNext(Home home) {
    awaitNext(home, watch.join().next())
        .forEach(change -> apply(change.key(), change.value(), change.previous()));
  }
}
