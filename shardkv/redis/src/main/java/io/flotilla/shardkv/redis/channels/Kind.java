package io.flotilla.shardkv.redis.channels;

import io.flotilla.shardkv.redis.resp.Reply;
import java.util.stream.Stream;

/** What a subscription names. Each kind has names of its own. */
enum Kind {
  CHANNEL(""),
  PATTERN("p"),
  SHARD_CHANNEL("s");

  private final String letter;

  Kind(String letter) {
    this.letter = letter;
  }

  /** The kind of a command such as {@code punsubscribe}. */
  static Kind of(String command) {
    return Stream.of(values())
        .filter(kind ->
            command.equals(kind.letter + "subscribe")
                || command.equals(kind.letter + "unsubscribe"))
        .findFirst()
        .orElseThrow();
  }

  /** The first word of its messages. */
  Reply heading() {
    return Reply.of(letter + "message");
  }
}
