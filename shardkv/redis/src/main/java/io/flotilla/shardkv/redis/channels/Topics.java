package io.flotilla.shardkv.redis.channels;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.internal.v1.ChannelMessage;
import io.flotilla.shardkv.redis.data.Glob;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The channels and patterns that have subscribers at this node. Owned by the loop. */
final class Topics {
  /** The {@link #work} for one task of the loop. A unit is one step of a pattern. */
  static final long TASK_WORK = 1 << 20;

  /** Times the length of a channel's name, this bounds the steps for matching one message. */
  static final int WILDCARDS_MAX = 16 << 10;

  private static final int VISIT_WORK = 100;

  /** A channel, or a pattern with its {@code glob}. */
  static final class Topic {
    final ByteString name;
    final Optional<Glob> glob;
    final Set<Subscriber> subscribers = new LinkedHashSet<>();

    private Topic(ByteString name, Optional<Glob> glob) {
      this.name = name;
      this.glob = glob;
    }
  }

  private final Map<Kind, NavigableMap<ByteString, Topic>> byName = new EnumMap<>(Kind.class);
  private final NavigableMap<ByteString, Set<Topic>> byPrefix = new TreeMap<>(KeyOrder.UNSIGNED);
  private long wildcards;
  private long work;

  /** The positions of a pattern that count against {@link #WILDCARDS_MAX}. */
  static int wildcardsOf(Glob glob) {
    return Math.max(0, glob.positions() - 1);
  }

  NavigableMap<ByteString, Topic> of(Kind kind) {
    return byName.computeIfAbsent(kind, any -> new TreeMap<>(KeyOrder.UNSIGNED));
  }

  long wildcards() {
    return wildcards;
  }

  /** The work of all deliveries so far. */
  long work() {
    return work;
  }

  List<Subscriber> subscribers() {
    return byName.values().stream()
        .flatMap(topics -> topics.values().stream())
        .flatMap(topic -> topic.subscribers.stream())
        .distinct()
        .toList();
  }

  void add(Kind kind, ByteString name, Subscriber subscriber) {
    of(kind).computeIfAbsent(name, any -> open(kind, name)).subscribers.add(subscriber);
  }

  private Topic open(Kind kind, ByteString name) {
    if (kind != Kind.PATTERN) {
      return new Topic(name, Optional.empty());
    }
    Glob glob = new Glob(name);
    Topic topic = new Topic(name, Optional.of(glob));
    byPrefix.computeIfAbsent(glob.prefix(), any -> new LinkedHashSet<>()).add(topic);
    wildcards += wildcardsOf(glob);
    return topic;
  }

  void remove(Kind kind, ByteString name, Subscriber subscriber) {
    Topic topic = Objects.requireNonNull(of(kind).get(name));
    topic.subscribers.remove(subscriber);
    if (topic.subscribers.isEmpty()) {
      of(kind).remove(name);
      topic.glob.ifPresent(glob -> forget(topic, glob));
    }
  }

  private void forget(Topic pattern, Glob glob) {
    wildcards -= wildcardsOf(glob);
    Set<Topic> alike = Objects.requireNonNull(byPrefix.get(glob.prefix()));
    alike.remove(pattern);
    if (alike.isEmpty()) {
      byPrefix.remove(glob.prefix());
    }
  }

  /** Returns how many subscriptions have got the message. */
  long deliver(ChannelMessage message) {
    work += VISIT_WORK;
    Kind kind = message.getIsSharded() ? Kind.SHARD_CHANNEL : Kind.CHANNEL;
    List<Topic> matching = new ArrayList<>();
    Optional.ofNullable(of(kind).get(message.getChannel())).ifPresent(matching::add);
    if (kind == Kind.CHANNEL) {
      addPatterns(message.getChannel(), matching);
    }
    if (matching.isEmpty()) {
      return 0;
    }
    // All receivers share these bytes.
    ByteString channel = encode(Reply.of(message.getChannel()));
    ByteString payload = encode(Reply.of(message.getPayload()));
    long receivers = 0;
    for (Topic topic : matching) {
      List<ByteString> items =
          topic.glob.isEmpty()
              ? List.of(encode(kind.heading()), channel, payload)
              : List.of(
                  encode(Kind.PATTERN.heading()), encode(Reply.of(topic.name)), channel, payload);
      for (Subscriber subscriber : List.copyOf(topic.subscribers)) {
        work += VISIT_WORK;
        receivers += subscriber.receive(message, items) ? 1 : 0;
      }
    }
    return receivers;
  }

  /** Tries only the patterns whose literal prefix the channel has. */
  private void addPatterns(ByteString channel, List<Topic> matching) {
    Map.Entry<ByteString, Set<Topic>> below = byPrefix.floorEntry(channel);
    while (below != null) {
      ByteString prefix = below.getKey();
      work += VISIT_WORK + prefix.size();
      if (!channel.startsWith(prefix)) {
        int shared = Arrays.mismatch(prefix.toByteArray(), channel.toByteArray());
        below = byPrefix.floorEntry(channel.substring(0, shared));
        continue;
      }
      for (Topic pattern : below.getValue()) {
        Glob glob = pattern.glob.orElseThrow();
        work += glob.workFor(channel);
        if (glob.matches(channel)) {
          matching.add(pattern);
        }
      }
      below = byPrefix.lowerEntry(prefix);
    }
  }

  private static ByteString encode(Reply word) {
    return ReplyWriter.encode(word, 2);
  }
}
