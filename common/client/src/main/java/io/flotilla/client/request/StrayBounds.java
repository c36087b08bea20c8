package io.flotilla.client.request;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.text.KeyText;
import io.flotilla.v1.ScanRequest;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Judges the bounds of a scan that do not start with its prefix. Such a bound selects all keys of
 * the prefix or none, and its author has usually taken it for the rest of a key. Thread-safe.
 */
public final class StrayBounds {
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private final Consumer<String> warning;

  /** {@code warning} is called at most once. */
  StrayBounds(Consumer<String> warning) {
    this.warning = warning;
  }

  /** Whether a bound lacks the prefix. An empty bound is none. */
  public static boolean isOutside(ByteString bound, ByteString prefix) {
    return !bound.isEmpty() && !bound.startsWith(prefix);
  }

  /** Whether {@code bound} is above all keys with the prefix. */
  public static boolean isBeyond(ByteString bound, ByteString prefix) {
    return isOutside(bound, prefix) && KeyOrder.compare(bound, prefix) > 0;
  }

  /** Throws INVALID_ARGUMENT for a start outside the prefix, and for an end below it. */
  static void refuse(ScanRequest scan) {
    ByteString prefix = scan.getPrefix();
    if (isOutside(scan.getFrom(), prefix)) {
      throw Requests.invalid(describe("from", scan.getFrom(), prefix));
    }
    if (isOutside(scan.getTo(), prefix) && !isBeyond(scan.getTo(), prefix)) {
      throw Requests.invalid(describe("to", scan.getTo(), prefix));
    }
  }

  /**
   * Programs use an end beyond the prefix for "to the last key", and pass on the token of another
   * scan. Both have right results, so they get only a warning.
   */
  void check(ScanRequest scan) {
    refuse(scan);
    ByteString prefix = scan.getPrefix();
    if (isOutside(scan.getAfter(), prefix)) {
      warn("after", scan.getAfter(), prefix);
    } else if (isOutside(scan.getTo(), prefix) && !isEndOf(prefix, scan.getTo())) {
      warn("to", scan.getTo(), prefix);
    }
  }

  private void warn(String name, ByteString bound, ByteString prefix) {
    if (!hasWarned.getAndSet(true)) {
      warning.accept(
          describe(name, bound, prefix) + ". The scan goes on, and this is logged only once");
    }
  }

  /** Whether {@code to} is the lowest key above the prefix, as "a0" is for "a/". */
  private static boolean isEndOf(ByteString prefix, ByteString to) {
    int last = prefix.size() - 1;
    while (last > 0 && prefix.byteAt(last) == (byte) 0xff) {
      last--;
    }
    return to.size() == last + 1
        && to.startsWith(prefix.substring(0, last))
        && to.byteAt(last) == (byte) (prefix.byteAt(last) + 1);
  }

  private static String describe(String name, ByteString bound, ByteString prefix) {
    return "'"
        + name
        + "' is a whole key, but "
        + KeyText.quoted(bound)
        + " does not start with the prefix "
        + KeyText.quoted(prefix)
        + ", so it selects all of its keys or none";
  }
}
