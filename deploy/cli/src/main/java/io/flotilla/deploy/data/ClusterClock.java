package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Transaction;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.deploy.command.Await;
import io.flotilla.v1.LookRequest;
import io.flotilla.v1.Operation;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Judges the deadlines of a file by the cluster's time. A wrong clock of this machine would leave
 * live records out, or let expired ones delete their keys. The cluster is asked once, at the first
 * deadline. One thread.
 */
final class ClusterClock {
  private record Reading(Instant time, long nanos) {}

  private final FlotillaClient client;
  private final ByteString prefix;
  private final InstantSource ownClock;
  private Optional<Reading> reading = Optional.empty();

  /**
   * Asks nothing yet.
   *
   * @param prefix is put before each key that is written; the user may have no other rights
   * @param ownClock serves only with old nodes, which do not tell their time
   */
  ClusterClock(FlotillaClient client, ByteString prefix, InstantSource ownClock) {
    this.client = client;
    this.prefix = prefix;
    this.ownClock = ownClock;
  }

  /** Whether it is a record whose deadline has not passed. Once that is false, it stays false. */
  boolean isAlive(JsonLine.Change change) {
    if (change.expiresAt() == 0) {
      return change.value().isPresent();
    }
    if (reading.isEmpty()) {
      reading = Optional.of(read(prefix.concat(PageKey.ownerOf(change.key()))));
    }
    return change.isAlive(
        reading.get().time().plusNanos(System.nanoTime() - reading.get().nanos()));
  }

  /** What a change means now: a delete if it has expired, and else its value without a deadline. */
  JsonLine.Change resolved(JsonLine.Change change) {
    return new JsonLine.Change(
        change.key(), change.value().filter(any -> isAlive(change)), 0, change.isCollection());
  }

  private Reading read(ByteString key) {
    LookRequest look =
        LookRequest.newBuilder()
            .setPart(Transaction.when(Transaction.absent(key)).request())
            .setWantsTime(true)
            .build();
    long millis =
        Await.end(
            client.call(
                key,
                () -> Operation.newBuilder().setLook(look),
                found -> found.getLook().getNowMs()));
    return new Reading(
        millis == 0 ? ownClock.instant() : Instant.ofEpochMilli(millis), System.nanoTime());
  }
}
