package io.flotilla.shardkv.redis.forward;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.internal.v1.CommitOffer;
import io.flotilla.internal.v1.ForwardStep;
import io.flotilla.internal.v1.ForwardedRun;
import io.flotilla.shardkv.redis.ReplyRoom;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import java.util.ArrayDeque;
import java.util.List;

/** A batch at its host, where it stands for the connection of its jobs. Owned by the loop. */
public final class InboundBatch {
  /** A batch has at most so many bytes of requests, and of replies. A larger one stays at home. */
  public static final int BYTES_MAX = 256 << 10;

  /** After so many signs of life, the origin may do better by itself. */
  private static final int SIGNS_MAX = 12;

  private final Link link;
  private final long id;
  private final int requestBytes;
  private final ByteString anchor;
  private final InboundCaller caller;

  /** The offers whose outcome the origin may still ask for. */
  private final ArrayDeque<Offer> offers = new ArrayDeque<>(1);

  private int unanswered;
  private int signsLeft = SIGNS_MAX;
  private long answeredBytes;
  private boolean isAsked;
  private boolean isOver;

  InboundBatch(Link link, long id, ForwardedRun run, CallerMemory memory) {
    this.link = link;
    this.id = id;
    this.anchor = run.getAnchor();
    this.requestBytes = run.getSerializedSize();
    this.unanswered = run.getJobsCount();
    this.caller = new InboundCaller(run, memory, this::giveBack);
    caller.add(requestBytes);
  }

  /** A key of the slot whose queue takes its jobs. */
  public ByteString anchor() {
    return anchor;
  }

  public Access access() {
    return caller;
  }

  public ReplyRoom room() {
    return caller;
  }

  /** Whether its jobs must have no further effect here. */
  public boolean isOver() {
    return isOver;
  }

  /** Sends the reply of the next job. */
  public void answer(Reply reply) {
    if (fits(List.of(reply))) {
      unanswered--;
      answeredBytes += ReplyWriter.bytesMax(reply);
      send(ForwardStep.newBuilder().setAnswer(ReplyCodec.encode(reply)));
    }
  }

  /** Leaves the jobs without a reply to the origin. */
  public void giveBack() {
    if (!isOver) {
      send(ForwardStep.newBuilder().setEnd(true));
      withdraw();
    }
  }

  /** Keeps the origin from taking a busy host for a dead one. */
  void showLife() {
    if (unanswered > 0 && !isOver && signsLeft-- > 0) {
      link.send(id, ForwardStep.newBuilder().setWaits(true));
    }
  }

  /** Whether the batch goes on with these replies. */
  boolean fits(List<Reply> replies) {
    if (answeredBytes + replies.stream().mapToLong(ReplyWriter::bytesMax).sum() > BYTES_MAX) {
      giveBack();
    }
    return !isOver;
  }

  void ask(Offer offer, CommitOffer.Builder message) {
    offers.add(offer);
    isAsked = true;
    send(ForwardStep.newBuilder().setOffer(message));
  }

  void accepted() {
    while (offers.size() > 1) {
      offers.remove().release();
    }
    vote();
  }

  void withdraw() {
    isOver = true;
    vote();
  }

  /** A silent origin would delay each commit of the key, so all its batches must go. */
  void closeIfSilent() {
    if (isAsked) {
      link.close();
    }
  }

  /** Frees what it holds, once the origin has no more questions. */
  void release() {
    offers.forEach(Offer::release);
    caller.add(-requestBytes);
  }

  private void vote() {
    if (isAsked) {
      isAsked = false;
      offers.getLast().voted();
    }
  }

  private void send(ForwardStep.Builder step) {
    link.send(id, step.setCharged(caller.takeCharged()));
  }
}
