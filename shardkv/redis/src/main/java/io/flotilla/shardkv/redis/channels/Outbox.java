package io.flotilla.shardkv.redis.channels;

import io.flotilla.base.Meter;
import io.flotilla.base.call.InternalApi.RedisChannels;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.ChannelBatch;
import io.flotilla.internal.v1.ChannelCounts;
import io.flotilla.internal.v1.ChannelMessage;
import io.flotilla.raft.host.Seams;
import io.flotilla.shardkv.redis.commands.Publish;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends the messages of this node's publishers, in their order. One round runs at a time, and the
 * messages that have gathered meanwhile share the next. Owned by the loop.
 */
final class Outbox {
  /** A round takes no further message above this size. */
  private static final int ROUND_BYTES = 1 << 20;

  private record Entry(ChannelMessage message, Consumer<Long> counted) {
    long bytes() {
      return Publish.MESSAGE_BYTES + (long) message.getSerializedSize();
    }
  }

  private final EventLoop loop;
  private final Meter meter;
  private final Members members;
  private final Inbox inbox;
  private final long queuedBytesMax;
  private final ArrayDeque<Entry> queued = new ArrayDeque<>();
  private long queuedBytes;
  private boolean isBusy;

  Outbox(Seams seams, Members members, Inbox inbox, long queuedBytesMax) {
    this.queuedBytesMax = queuedBytesMax;
    this.loop = seams.loop();
    this.meter = seams.meter();
    this.members = members;
    this.inbox = inbox;
  }

  /** Whether it takes only the messages of commits, which cannot be refused any more. */
  boolean isFull() {
    return queuedBytes > queuedBytesMax;
  }

  /** Gives {@code counted} the number of receivers in a later task, in the order of the calls. */
  void add(ChannelMessage message, Consumer<Long> counted) {
    Entry entry = new Entry(message, counted);
    queued.add(entry);
    queuedBytes += entry.bytes();
    if (!isBusy) {
      goOn();
    }
  }

  private void goOn() {
    isBusy = !queued.isEmpty();
    if (isBusy) {
      loop.execute(() -> members.whenJoined(this::send));
    }
  }

  private void send() {
    List<Entry> round = new ArrayList<>();
    ChannelBatch.Builder messages = ChannelBatch.newBuilder();
    long left = queuedBytes - ROUND_BYTES;
    while (!queued.isEmpty() && queuedBytes > left) {
      Entry entry = queued.remove();
      queuedBytes -= entry.bytes();
      round.add(entry);
      messages.addMessages(entry.message());
    }
    meter.count("flotilla_redis_published_total", round.size());
    ChannelBatch batch = members.number(messages);
    Tally tally = new Tally(round);
    members.askAll(RedisChannels.DELIVER, batch, tally::add);
    inbox.take(batch, own -> tally.add(List.of(own)));
  }

  /** Sums up the receivers of a round at the other nodes and at this one. */
  private final class Tally {
    private final List<Entry> round;
    private final List<ChannelCounts> answers = new ArrayList<>();
    private int missingParts = 2;

    Tally(List<Entry> round) {
      this.round = round;
    }

    void add(Collection<ChannelCounts> part) {
      part.stream().filter(answer -> answer.getCountsCount() == round.size()).forEach(answers::add);
      if (--missingParts > 0) {
        return;
      }
      for (int i = 0; i < round.size(); i++) {
        long receivers = 0;
        for (ChannelCounts answer : answers) {
          receivers += answer.getCounts(i);
        }
        round.get(i).counted().accept(receivers);
      }
      goOn();
    }
  }
}
