package io.flotilla.client.request;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.v1.Compare;
import io.flotilla.v1.DeleteRangeRequest;
import io.flotilla.v1.RangeState;
import io.flotilla.v1.ScanRequest;
import java.util.Optional;

/** Checks the ranges of deletes and transactions, and builds their messages. Pure. */
public final class RangeRequests {
  /** The message for a range delete that selects every key without saying so. */
  public static final String NEEDS_ALL =
      "an empty prefix would delete every key; for that, call deleteEverything() or set 'all'";

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private RangeRequests() {}

  /** The longest prefix of all keys that have {@code prefix} and are between the bounds. */
  public static ByteString sharedPrefix(ByteString prefix, ByteString from, ByteString to) {
    ByteString ofBounds = KeyOrder.sharedPrefix(from, to);
    return ofBounds.startsWith(prefix) ? ofBounds : prefix;
  }

  /** The delete of all keys that a scan finds on all its pages. */
  public static DeleteRangeRequest delete(Range range) {
    ScanRequest scan = range.request();
    Requests.checkScanLimits(scan);
    if (scan.getLimit() != Range.all().request().getLimit() || scan.getLimitBytes() != 0) {
      throw Requests.invalid("a range delete removes the whole range, and takes no limit");
    }
    if (StrayBounds.isOutside(scan.getFrom(), scan.getPrefix())
        || StrayBounds.isOutside(scan.getTo(), scan.getPrefix())) {
      throw Requests.invalid(
          "a bound of a range delete is a whole key, and must start with the prefix");
    }
    RangeState bounds = bounds(scan).build();
    return DeleteRangeRequest.newBuilder()
        .setPrefix(scan.getPrefix())
        .setFrom(bounds.getFrom())
        .setTo(bounds.getTo())
        .build();
  }

  /** Why a range delete is invalid; empty if it is valid. */
  public static Optional<String> problemOf(DeleteRangeRequest request) {
    ByteString from = request.getFrom();
    ByteString to = request.getTo();
    if (request.getUnknownFields().getSerializedSize()
            + request.getStep().getUnknownFields().getSerializedSize()
        > 0) {
      return Optional.of("the range delete has a field that this release does not know");
    }
    boolean isUnbounded = request.getPrefix().isEmpty() && from.isEmpty() && to.isEmpty();
    if (isUnbounded != request.getAll()) {
      return Optional.of(isUnbounded ? NEEDS_ALL : "'all' takes no prefix and no bounds");
    }
    if (!to.isEmpty() && KeyOrder.compare(from, to) > 0) {
      return Optional.of("the start of the range is above its end");
    }
    return sizeProblem(request.getPrefix(), from, to);
  }

  /** Why the compare of a range is invalid; empty if it is valid. */
  public static Optional<String> problemOf(ByteString prefix, RangeState state) {
    if (!KeySlot.hasTag(prefix)) {
      return Optional.of(
          "the condition on a range needs a prefix with a whole {tag}; a function can scan any range");
    }
    return state.getNewest() < 0
        ? Optional.of("a version is 0 to " + Long.MAX_VALUE)
        : sizeProblem(prefix, state.getFrom(), state.getTo());
  }

  private static Optional<String> sizeProblem(ByteString prefix, ByteString from, ByteString to) {
    return prefix.size() > KeyLimits.KEY_BYTES_MAX
            || Math.max(from.size(), to.size()) > KeyLimits.KEY_BYTES_MAX + 1
        ? Optional.of("the prefix and the bounds of a range must not be longer than keys")
        : Optional.empty();
  }

  /** The compare that holds while {@code page} has exactly the rows of its part of the range. */
  public static Compare unchanged(Range range, ScanPage page) {
    StrayBounds.refuse(range.request());
    ByteString prefix = prefixOf(range.request());
    return Compare.newBuilder().setKey(prefix).setRange(covered(range, page)).build();
  }

  /** The part of the range that {@code page} covers. */
  static RangeState covered(Range range, ScanPage page) {
    ScanRequest scan = range.request();
    RangeState.Builder state = bounds(scan).setCount(page.rows().size());
    page.rows().forEach(row -> state.setNewest(Math.max(state.getNewest(), row.value().version())));
    int rows = page.rows().size();
    boolean endsAtLastRow = rows > 0 && rows == range.rowsMax().orElse(0);
    Optional<ByteString> end =
        endsAtLastRow ? Optional.of(page.rows().get(rows - 1).key()) : page.next();
    if (end.isPresent() && scan.getReverse()) {
      state.setFrom(end.get());
    } else if (end.isPresent()) {
      state.setTo(end.get().concat(ZERO));
    }
    return state.build();
  }

  /** Whether the scan would find {@code key} on one of its pages. */
  public static boolean selects(ScanRequest scan, ByteString key) {
    RangeState.Builder bounds = bounds(scan);
    return key.startsWith(scan.getPrefix())
        && KeyOrder.compare(key, bounds.getFrom()) >= 0
        && (bounds.getTo().isEmpty() || KeyOrder.compare(key, bounds.getTo()) < 0);
  }

  /** The scan's prefix, or a longer one from its bounds if only that has a tag. */
  public static ByteString prefixOf(ScanRequest scan) {
    return tagged(scan.getPrefix(), scan.getFrom(), scan.getTo());
  }

  public static ByteString tagged(ByteString prefix, ByteString from, ByteString to) {
    ByteString shared = sharedPrefix(prefix, from, to);
    boolean isBetter =
        !KeySlot.hasTag(prefix)
            && KeySlot.hasTag(shared)
            && shared.size() <= KeyLimits.KEY_BYTES_MAX;
    return isBetter ? shared : prefix;
  }

  /** The bounds of what the scan has not passed yet. */
  private static RangeState.Builder bounds(ScanRequest scan) {
    RangeState.Builder bounds = RangeState.newBuilder().setFrom(scan.getFrom()).setTo(scan.getTo());
    ByteString after = scan.getAfter();
    if (after.isEmpty()) {
      return bounds;
    }
    if (!scan.getReverse()) {
      return KeyOrder.compare(after, scan.getFrom()) < 0
          ? bounds
          : bounds.setFrom(after.concat(ZERO));
    }
    return scan.getTo().isEmpty() || KeyOrder.compare(after, scan.getTo()) < 0
        ? bounds.setTo(after)
        : bounds;
  }
}
