package io.flotilla.shardkv.redis.channels;

import com.google.common.base.Suppliers;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.ChannelBatch;
import io.flotilla.internal.v1.ChannelCounts;
import io.flotilla.internal.v1.ChannelMessage;
import io.flotilla.shardkv.redis.resp.Reply;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Passes the messages of all nodes to this node's subscribers. Owned by the loop. */
final class Inbox {
  /** The least recently heard sender is forgotten first. */
  private static final int SENDERS_MAX = 4_096;

  /** The {@link Topics#work} of one task, after which the loop gets time for its sockets. */
  private static final long TASK_WORK = 512 << 10;

  private static final long PAUSE_NANOS = 1_000_000;

  /** A batch on its way through the topics. */
  private final class Delivery {
    final ChannelBatch batch;
    final Consumer<ChannelCounts> done;

    /** Of the messages that it has begun. */
    final ChannelCounts.Builder counts = ChannelCounts.newBuilder();

    private Iterator<Topics.Topic> candidates = Collections.emptyIterator();
    private Supplier<Payload> payload = () -> new Payload(ByteString.EMPTY);

    Delivery(ChannelBatch batch, Consumer<ChannelCounts> done) {
      this.batch = batch;
      this.done = done;
    }

    /** Serves one topic, or begins a message. Returns false if nothing was left. */
    boolean advance() {
      int last = counts.getCountsCount() - 1;
      if (candidates.hasNext()) {
        long receivers = topics.deliver(candidates.next(), batch.getMessages(last), payload);
        counts.setCounts(last, counts.getCounts(last) + receivers);
      } else if (last + 1 < batch.getMessagesCount()) {
        ChannelMessage next = batch.getMessages(last + 1);
        candidates = topics.candidates(next).iterator();
        payload = Suppliers.memoize(() -> new Payload(Topics.encode(Reply.of(next.getPayload()))));
        counts.addCounts(0);
      } else {
        return false;
      }
      return true;
    }
  }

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
    if (deliveries.stream().anyMatch(other -> other.batch.getLife() == batch.getLife())) {
      skipTo(batch.getLife(), batch.getFirst() + batch.getMessagesCount());
      done.accept(ChannelCounts.getDefaultInstance());
      return;
    }
    expected.put(batch.getLife(), batch.getFirst() + batch.getMessagesCount());
    deliveries.add(new Delivery(batch, done));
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

  private void deliver() {
    long until = topics.work() + TASK_WORK;
    while (!deliveries.isEmpty() && topics.work() < until) {
      if (!deliveries.element().advance()) {
        Delivery over = deliveries.remove();
        over.done.accept(over.counts.build());
      }
    }
    if (!deliveries.isEmpty()) {
      loop.schedule(PAUSE_NANOS, this::deliver);
    }
  }
}
