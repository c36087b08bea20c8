package io.flotilla.raft.core.ready;

import io.flotilla.raft.ChangeResult;
import io.flotilla.raft.Entry;
import io.flotilla.raft.TransferResult;
import io.flotilla.raft.core.log.HardState;
import io.flotilla.raft.core.message.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Gathers the effects of a turn until they are drained as one {@link Ready}. */
public final class ReadyBuilder {
  private List<Outbound> sendNow = List.of();
  private List<Outbound> sendAfterPersist = List.of();
  private List<ReadGrant> readGrants = List.of();
  private List<FetchRequest> fetches = List.of();
  private List<Integer> snapshotsTo = List.of();
  private List<ReceivedChunk> chunks = List.of();
  private Optional<ChangeResult> changeEnd = Optional.empty();
  private Optional<TransferResult> transferEnd = Optional.empty();
  private boolean empty = true;

  public boolean isEmpty() {
    return empty;
  }

  /** Queues a message that depends on no write. */
  public void sendNow(int to, Message message) {
    sendNow = added(sendNow, new Outbound(to, message));
  }

  /** A message that relies on what this turn, or an earlier one, makes durable. */
  public void sendAfterPersist(int to, Message message) {
    sendAfterPersist = added(sendAfterPersist, new Outbound(to, message));
  }

  public void granted(ReadGrant grant) {
    readGrants = added(readGrants, grant);
  }

  public void fetch(FetchRequest request) {
    fetches = added(fetches, request);
  }

  public void snapshotTo(int peer) {
    snapshotsTo = added(snapshotsTo, peer);
  }

  public void received(ReceivedChunk chunk) {
    chunks = added(chunks, chunk);
  }

  public void changeEnded(ChangeResult result) {
    changeEnd = Optional.of(result);
    empty = false;
  }

  public void transferEnded(TransferResult result) {
    transferEnd = Optional.of(result);
    empty = false;
  }

  /** Whether the result of a change or transfer is still unreported. */
  public boolean hasEnd() {
    return changeEnd.isPresent() || transferEnd.isPresent();
  }

  /** Drops the messages, grants and chunks of the old term. */
  public void termChanged() {
    sendNow = List.of();
    sendAfterPersist = List.of();
    leadershipLost();
    chunks = List.of();
  }

  /** Drops the work that only a leader requests. */
  public void leadershipLost() {
    readGrants = List.of();
    fetches = List.of();
    snapshotsTo = List.of();
  }

  /** Everything gathered; the builder is empty afterwards. */
  public Ready drain(
      Optional<HardState> hardState,
      List<Entry> entries,
      List<Entry> committed,
      boolean statusChanged) {
    Ready ready =
        new Ready(
            hardState,
            entries,
            closed(sendNow),
            closed(sendAfterPersist),
            committed,
            closed(readGrants),
            closed(fetches),
            closed(snapshotsTo),
            closed(chunks),
            changeEnd,
            transferEnd,
            statusChanged);
    termChanged();
    changeEnd = Optional.empty();
    transferEnd = Optional.empty();
    empty = true;
    return ready;
  }

  private static <T> List<T> closed(List<T> list) {
    return list.isEmpty() ? List.of() : Collections.unmodifiableList(list);
  }

  private <T> List<T> added(List<T> list, T element) {
    empty = false;
    List<T> target = list.isEmpty() ? new ArrayList<>() : list;
    target.add(element);
    return target;
  }
}
