package io.flotilla.shardkv.service;

import io.flotilla.shardkv.store.KvStore;
import io.flotilla.shardkv.store.Row;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads a key from a replica. The caller decides whether the client may see the result. */
final class Lookup {
  private Lookup() {}

  /** Answers with the row as of this call, possibly later if it must be read from a file. */
  static void get(OpenGroup group, Operation get, Consumer<Outcome> answer) {
    KvStore.RowReader reader =
        new KvStore.RowReader() {
          @Override
          public void found(Optional<Row> row) {
            answer.accept(Answers.got(row.filter(any -> !any.isTombstone())));
          }

          @Override
          public void lost() {
            answer.accept(Refusals.notLeader(0));
          }
        };
    if (!group.machine().reads().read(get.getShard(), get.getGet().getKey(), reader)) {
      answer.accept(Refusals.busy());
    }
  }
}
