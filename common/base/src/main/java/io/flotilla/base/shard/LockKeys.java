package io.flotilla.base.shard;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The keys of locks and elections, such as {@code report/{lock-c84c5534}/7}: the lock's name, the
 * hash of that name, and the id of a lease. They lie among the application's keys, so that rights
 * on a prefix cover them, but calls on ranges leave them out.
 *
 * <p>Clients of all releases meet at these keys, and replicated rules depend on {@link #is}, so
 * their form must never change. Pure; any thread.
 */
public final class LockKeys {
  private static final String MARK = "/{lock";
  private static final String TAG_END = "}/";

  /** What a prefix may have after the mark, if it ends within the key of a lock. */
  private static final Pattern AFTER_MARK = Pattern.compile("(-[0-9a-f]{0,8}(}(/[0-9]*)?)?)?");

  private LockKeys() {}

  /** The hash spreads the locks over the shards. A tag in the name comes first, and so wins. */
  public static ByteString prefixOf(String name) {
    return ByteString.copyFromUtf8(
        name + MARK + "-" + Integer.toHexString(name.hashCode()) + TAG_END);
  }

  /** The key that a contender writes under a lease; empty if that was not granted for a lock. */
  public static Optional<ByteString> ofLease(ByteString grantedFor, long lease) {
    return Optional.of(keyOf(grantedFor, lease))
        .filter(key -> grantedFor.endsWith(ByteString.copyFromUtf8(TAG_END)) && is(key));
  }

  /** The key of the contender with this lease, in the queue with this {@link #prefixOf prefix}. */
  public static ByteString keyOf(ByteString prefix, long lease) {
    return prefix.concat(ByteString.copyFromUtf8(Long.toString(lease)));
  }

  /** Whether {@code key} is that of a lock. The hash keeps keys that only look alike apart. */
  public static boolean is(ByteString key) {
    int idAt = key.size();
    while (idAt > 0 && key.byteAt(idAt - 1) >= '0' && key.byteAt(idAt - 1) <= '9') {
      idAt--;
    }
    // Scans ask this of every key, so most must end here.
    if (idAt == key.size()
        || idAt < TAG_END.length()
        || key.byteAt(idAt - TAG_END.length()) != '}') {
      return false;
    }
    ByteString prefix = key.substring(0, idAt);
    String text = prefix.toStringUtf8();
    int markAt = text.lastIndexOf(MARK);
    return markAt > 0 && prefixOf(text.substring(0, markAt)).equals(prefix);
  }

  /** Whether {@code prefix} ends within the key of a lock, and not before the word "lock". */
  public static boolean areAskedFor(ByteString prefix) {
    String text = prefix.toString(StandardCharsets.ISO_8859_1);
    int markAt = text.lastIndexOf(MARK);
    return markAt > 0 && AFTER_MARK.matcher(text.substring(markAt + MARK.length())).matches();
  }
}
