package io.flotilla.client.request;

import static io.flotilla.base.shard.KeyLimits.KEY_BYTES_MAX;
import static io.flotilla.base.shard.KeyLimits.SCAN_ROWS_MAX;
import static io.flotilla.base.shard.KeyLimits.VALUE_BYTES_MAX;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import io.flotilla.v1.AppendRequest;
import io.flotilla.v1.CompareAndSetRequest;
import io.flotilla.v1.DeleteIfVersionRequest;
import io.flotilla.v1.DeleteRequest;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.IncrementRequest;
import io.flotilla.v1.LookRequest;
import io.flotilla.v1.Operation;
import io.flotilla.v1.PutIfVersionRequest;
import io.flotilla.v1.PutRequest;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.TransactRequest;
import java.lang.System.Logger.Level;
import java.util.Optional;

/** Checks arguments against the limits and builds requests, which each attempt completes. */
public final class Requests {

  private static final StrayBounds STRAY_BOUNDS =
      new StrayBounds(
          message -> System.getLogger(Range.class.getName()).log(Level.WARNING, message));

  private Requests() {}

  public static Operation.Builder get(ByteString key, ReadLevel level) {
    checkKey(key);
    GetRequest.Level asked =
        switch (level) {
          case LINEARIZABLE -> GetRequest.Level.LINEARIZABLE;
          case STALE -> GetRequest.Level.STALE;
        };
    return Operation.newBuilder().setGet(GetRequest.newBuilder().setKey(key).setLevel(asked));
  }

  public static Operation.Builder put(ByteString key, ByteString value) {
    checkPair(key, value);
    return Operation.newBuilder().setPut(PutRequest.newBuilder().setKey(key).setValue(value));
  }

  public static Operation.Builder append(ByteString key, ByteString value) {
    checkPair(key, value);
    return Operation.newBuilder().setAppend(AppendRequest.newBuilder().setKey(key).setValue(value));
  }

  /** A read of no key, which needs no right, and which a cluster with a successor refuses. */
  public static Operation.Builder probe() {
    return Operation.newBuilder().setLook(LookRequest.getDefaultInstance());
  }

  public static Operation.Builder delete(ByteString key) {
    checkKey(key);
    return Operation.newBuilder().setDelete(DeleteRequest.newBuilder().setKey(key));
  }

  public static Operation.Builder compareAndSet(
      ByteString key, Optional<ByteString> expected, ByteString value) {
    checkPair(key, value);
    expected.ifPresent(Requests::checkValue);
    CompareAndSetRequest.Builder request =
        CompareAndSetRequest.newBuilder().setKey(key).setValue(value);
    expected.ifPresentOrElse(request::setPresent, () -> request.setAbsent(true));
    return Operation.newBuilder().setCompareAndSet(request);
  }

  public static Operation.Builder putIfVersion(ByteString key, ByteString value, long version) {
    checkPair(key, value);
    checkVersion(version);
    return Operation.newBuilder()
        .setPutIfVersion(
            PutIfVersionRequest.newBuilder().setKey(key).setValue(value).setVersion(version));
  }

  public static Operation.Builder exists(ByteString key) {
    checkKey(key);
    return Operation.newBuilder().setGet(GetRequest.newBuilder().setKey(key).setOmitValue(true));
  }

  public static Operation.Builder deleteIfVersion(ByteString key, long version) {
    checkKey(key);
    checkVersion(version);
    return Operation.newBuilder()
        .setDeleteIfVersion(DeleteIfVersionRequest.newBuilder().setKey(key).setVersion(version));
  }

  public static Operation.Builder increment(ByteString key, long delta) {
    checkKey(key);
    return Operation.newBuilder()
        .setIncrement(IncrementRequest.newBuilder().setKey(key).setDelta(delta));
  }

  public static ScanRequest scan(ByteString prefix, int limit, Optional<ByteString> token) {
    return ScanRequest.newBuilder()
        .setPrefix(prefix)
        .setAfter(token.orElse(ByteString.EMPTY))
        .setLimit(limit)
        .build();
  }

  /** Whether the operation changes nothing, and so needs no session. */
  public static boolean isRead(Operation.Builder operation) {
    return operation.hasGet()
        || operation.hasScan()
        || operation.hasLook()
        || operation.hasRanges()
        || operation.hasReservation()
        || operation.hasRole();
  }

  /** Whether either branch has a write. */
  public static boolean hasWrites(TransactRequest request) {
    return request.getThenCount() + request.getOtherwiseCount() > 0;
  }

  /** What a pending operation counts against the client's limit. */
  public static int bytes(Operation.Builder operation) {
    return switch (operation.getRequestCase()) {
      case GET -> operation.getGet().getKey().size();
      case PUT -> operation.getPut().getKey().size() + operation.getPut().getValue().size();
      default -> operation.buildPartial().getSerializedSize();
    };
  }

  public static void checkScan(ScanRequest scan) {
    checkScanLimits(scan);
    STRAY_BOUNDS.check(scan);
  }

  static void checkScanLimits(ScanRequest scan) {
    if (scan.getShardsCount() > 0) {
      throw invalid("only a scan in a Batch may list shards");
    }
    if (scan.getCountOnly()) {
      throw invalid("only a scan in a Batch may have count_only; use Count");
    }
    if (scan.getLimitBytes() < 0) {
      throw invalid("a scan's limit of bytes is 0 to " + Integer.MAX_VALUE);
    }
    if (KeyLimits.exceeds(scan.getFrom(), 1)) {
      throw invalid("the start of a scan has at most " + (KEY_BYTES_MAX + 1) + " bytes");
    }
    if (KeyLimits.exceeds(scan.getTo(), 1)) {
      throw invalid("the end of a scan has at most " + (KEY_BYTES_MAX + 1) + " bytes");
    }
    if (KeyLimits.exceeds(scan.getPrefix(), 0)) {
      throw invalid("a prefix has at most " + KEY_BYTES_MAX + " bytes");
    }
    if (KeyLimits.exceeds(scan.getAfter(), 0)) {
      throw invalid("a token is the key of a row, which has at most " + KEY_BYTES_MAX + " bytes");
    }
    if (scan.getLimit() < 1 || scan.getLimit() > SCAN_ROWS_MAX) {
      throw invalid("a scan's limit is 1 to " + SCAN_ROWS_MAX);
    }
  }

  static void checkVersion(long version) {
    if (version < 0) {
      throw invalid("a version must not be negative");
    }
  }

  public static void checkPair(ByteString key, ByteString value) {
    checkKey(key);
    checkValue(value);
  }

  public static void checkKey(ByteString key) {
    if (!KeyLimits.isKey(key)) {
      throw invalid("a key has 1 to " + KEY_BYTES_MAX + " bytes, this one has " + key.size());
    }
  }

  static void checkValue(ByteString value) {
    if (value.size() > VALUE_BYTES_MAX) {
      throw invalid("a value has at most " + VALUE_BYTES_MAX + " bytes, not " + value.size());
    }
  }

  public static FlotillaException invalid(String message) {
    return new FlotillaException(Code.INVALID_ARGUMENT, message);
  }
}
