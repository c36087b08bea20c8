package io.flotilla.client.watch;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.request.Utf8;
import io.flotilla.v1.PollRequest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What to watch, and from where. Without a version or a token, a watch starts now.
 *
 * @param key a key or a prefix
 * @param isPrefix whether all keys that start with {@code key} are watched
 * @param version start after this version of the key
 * @param token start after these positions
 * @param hasPrevious whether each change tells what its key held before
 */
public record WatchSpec(
    ByteString key,
    boolean isPrefix,
    OptionalLong version,
    Optional<WatchToken> token,
    boolean hasPrevious) {

  /** Watches one key. */
  public static WatchSpec key(ByteString key) {
    return new WatchSpec(key, false, OptionalLong.empty(), Optional.empty(), false);
  }

  /** Watches all keys that start with {@code prefix}. */
  public static WatchSpec prefix(ByteString prefix) {
    return new WatchSpec(prefix, true, OptionalLong.empty(), Optional.empty(), false);
  }

  /** Watches one key that is text. */
  public static WatchSpec key(String key) {
    return key(Utf8.encode(key));
  }

  /** Watches all keys that start with this text. */
  public static WatchSpec prefix(String prefix) {
    return prefix(Utf8.encode(prefix));
  }

  /** Starts with the key's first change after version {@code seen}; 0 asks for all its changes. */
  public WatchSpec afterVersion(long seen) {
    return new WatchSpec(key, isPrefix, OptionalLong.of(seen), token, hasPrevious);
  }

  /** Starts after the scan or change that returned {@code start}. */
  public WatchSpec from(WatchToken start) {
    return new WatchSpec(key, isPrefix, version, Optional.of(start), hasPrevious);
  }

  /**
   * Also delivers what each key held before its change. The watch fails to start, with
   * INVALID_ARGUMENT, unless its keys are within a prefix of the setting {@code
   * feed.previous-values}.
   */
  public WatchSpec withPrevious() {
    return new WatchSpec(key, isPrefix, version, token, true);
  }

  /** Why no cluster accepts this watch; empty if it is valid. */
  public Optional<String> problem() {
    if (key.size() > KeyLimits.KEY_BYTES_MAX || (key.isEmpty() && !isPrefix)) {
      return Optional.of(
          (isPrefix ? "a prefix has at most " : "a key has 1 to ")
              + KeyLimits.KEY_BYTES_MAX
              + " bytes");
    } else if (version.isPresent() && token.isPresent()) {
      return Optional.of("a watch starts from a version or from a token, not both");
    } else if (version.isPresent() && isPrefix) {
      return Optional.of(
          "a prefix is watched from a token, because each shard counts its own versions");
    }
    return version.orElse(0) < 0
        ? Optional.of("a version is 0 to " + Long.MAX_VALUE)
        : Optional.empty();
  }

  /** The shards that can hold a watched key: one or all. Public for test fakes. */
  public List<Integer> shards(int shardCount) {
    return isPrefix ? KeySlot.shardsOf(key, shardCount) : List.of(KeySlot.shard(key, shardCount));
  }

  PollRequest.Builder poll(PollRequest.Mode mode, int gid, List<Integer> shards) {
    return PollRequest.newBuilder()
        .setMode(mode)
        .setGroup(gid)
        .setKey(key)
        .setIsPrefix(isPrefix)
        .setWithPrevious(hasPrevious)
        .addAllShards(shards);
  }
}
