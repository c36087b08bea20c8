package io.flotilla.shardkv.settle;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Distance;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.internal.v1.SettleNote;
import io.flotilla.internal.v1.SettleRequest;
import io.flotilla.internal.v1.SettleResponse;
import io.flotilla.raft.Notes;
import io.flotilla.raft.host.NodeAccess;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Carries the requests and responses of {@link SettleService} as {@link Notes}. Owned by the loop.
 */
final class SettleNotes {
  /** This is short, because a note to a dead node does not fail at once as a call does. */
  private static final long ANSWER_NANOS = 250_000_000;

  private record Asked(Consumer<SettleResponse> then, Timeout timeout) {}

  private final NodeAccess node;
  private final Notes notes;
  private final SettleService service;
  private final TreeMap<Long, Asked> asked = new TreeMap<>();

  SettleNotes(NodeAccess node, SettleService service) {
    this.node = node;
    this.notes = node.host().notes();
    this.service = service;
    notes.listen(this::received);
  }

  /** Whether {@code peer} exchanges frames with this node. */
  boolean reach(int peer) {
    return node.host().peers().contains(peer) && !node.host().linksDown().contains(peer);
  }

  /** Calls {@code then} once. The response is empty if none has come in time. */
  void ask(int peer, SettleRequest request, Consumer<SettleResponse> then) {
    // A count would start again after a restart, and could meet a response to the earlier process.
    long id = node.seams().random().nextLong();
    Runnable giveUp = () -> answered(id, SettleResponse.getDefaultInstance());
    // One round trip reaches the leader, and one its followers. The limit is twice that.
    long nanos = Distance.timeLimit(ANSWER_NANOS, 4, node.host().distanceNanos());
    asked.put(id, new Asked(then, node.seams().loop().schedule(nanos, giveUp)));
    notes.send(
        peer,
        SettleNote.newBuilder().setId(id).setRequest(request).build().toByteString(),
        request.getMayWait() ? SettleService.SHORT_WAIT_NANOS : 0);
  }

  private void received(int peer, ByteString bytes) {
    try {
      SettleNote note = SettleNote.parseFrom(bytes);
      if (note.hasResponse()) {
        answered(note.getId(), note.getResponse());
      } else if (note.hasRequest()) {
        service.serve(note.getRequest(), response -> respond(peer, note, response));
      }
    } catch (InvalidProtocolBufferException malformed) {
      node.seams().meter().count("flotilla_raft_frames_refused_total", 1);
    }
  }

  /** Only a cut waits for the news that a lock is gone. */
  private void respond(int peer, SettleNote note, SettleResponse response) {
    notes.send(
        peer,
        SettleNote.newBuilder().setId(note.getId()).setResponse(response).build().toByteString(),
        service.isDraining(note.getRequest().getGid()) ? 0 : SettleService.LONG_WAIT_NANOS);
  }

  private void answered(long id, SettleResponse response) {
    Asked waiting = asked.remove(id);
    if (waiting != null) {
      waiting.timeout().cancel();
      waiting.then().accept(response);
    }
  }
}
