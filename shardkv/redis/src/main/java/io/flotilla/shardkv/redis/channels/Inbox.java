package io.flotilla.shardkv.redis.channels;

import com.google.common.cache.CacheBuilder;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.ChannelBatch;
import io.flotilla.internal.v1.ChannelCounts;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Passes the messages of all nodes to this node's subscribers. Owned by the loop. */
final class Inbox {
  /** The least recently heard sender is forgotten first. */
  private static final int SENDERS_MAX = 4_096;

  private record Delivery(
      ChannelBatch batch, ChannelCounts.Builder counts, Consumer<ChannelCounts> done) {}

  private final EventLoop loop;
  private final Topics topics;
  private final Consumer<String> log;

  /** By the life of a sender, the number of its next message. */
  private final Map<Long, Long> expected =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumSize(SENDERS_MAX)
          .<Long, Long>build()
          .asMap();

  /** At most one for each sender. */
  private final ArrayDeque<Delivery> deliveries = new ArrayDeque<>();

  Inbox(EventLoop loop, Topics topics, Consumer<String> log) {
    this.loop = loop;
    this.topics = topics;
    this.log = log;
  }

  /** Gives {@code done} the receivers of each message, or no counts if it drops the batch. */
  void take(ChannelBatch batch, Consumer<ChannelCounts> done) {
    skipTo(batch.getLife(), batch.getFirst());
    // SAFETY redis-late-messages-are-dropped: a call that its sender gave up may follow later ones
    if (batch.getFirst() < expected.getOrDefault(batch.getLife(), 0L)) {
      done.accept(ChannelCounts.getDefaultInstance());
      return;
    }
    // This node is so far behind that the sender has given up on its last batch.
    if (deliveries.stream().anyMatch(other -> other.batch().getLife() == batch.getLife())) {
      done.accept(ChannelCounts.getDefaultInstance());
      return;
    }
    expected.put(batch.getLife(), batch.getFirst() + batch.getMessagesCount());
    deliveries.add(new Delivery(batch, ChannelCounts.newBuilder(), done));
    if (deliveries.size() == 1) {
      deliver();
    }
  }

  /** Learns that the messages of a sender before this number will not come any more. */
  void skipTo(long life, long number) {
    long missed = number - expected.getOrDefault(life, 0L);
    if (missed <= 0) {
      return;
    }
    expected.put(life, number);
    List<Subscriber> subscribers = topics.subscribers();
    // SAFETY redis-gaps-close-subscribers: they would wait for a message that never comes
    subscribers.forEach(subscriber -> subscriber.disconnect("GAP"));
    if (!subscribers.isEmpty()) {
      log.accept(
          "this node has missed "
              + missed
              + " Redis messages of another node, so it closes the connections of its "
              + subscribers.size()
              + " subscribers");
    }
  }

  /** Leaves the loop to other tasks after each share of work. */
  private void deliver() {
    long until = topics.work() + Topics.TASK_WORK;
    while (!deliveries.isEmpty() && topics.work() < until) {
      Delivery first = deliveries.element();
      int next = first.counts().getCountsCount();
      if (next < first.batch().getMessagesCount()) {
        first.counts().addCounts(topics.deliver(first.batch().getMessages(next)));
      } else {
        deliveries.remove().done().accept(first.counts().build());
      }
    }
    if (!deliveries.isEmpty()) {
      loop.execute(this::deliver);
    }
  }
}
