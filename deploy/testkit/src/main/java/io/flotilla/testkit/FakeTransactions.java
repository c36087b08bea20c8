package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.TransactionResult;
import io.flotilla.v1.Compare;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.PutWithRequest;
import io.flotilla.v1.TransactRequest;
import io.flotilla.v1.Write;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Executes the fake's transactions. All limits are checked before the first write. */
final class FakeTransactions {
  private final FakeRows rows;
  private final FakeExpiry expiry;

  FakeTransactions(FakeRows rows, FakeExpiry expiry) {
    this.expiry = expiry;
    this.rows = rows;
  }

  TransactionResult execute(TransactRequest request) {
    Refusals.requireNo(TransactionLimits.problemOf(request));
    List<KeyValue> read =
        request.getReadsList().stream().distinct().filter(rows::has).map(rows::get).toList();
    long readBytes = read.stream().mapToLong(row -> row.getValue().size()).sum();
    Refusals.require(readBytes <= TransactionLimits.BYTES_MAX, TransactionLimits.READS_TOO_LARGE);
    boolean succeeded = request.getComparesList().stream().allMatch(this::holds);
    List<Write> writes = succeeded ? request.getThenList() : request.getOtherwiseList();
    requireValueSizes(writes);
    requireLeases(writes);
    requireLeases(request.getOtherwiseList());
    requireValueSizes(request.getOtherwiseList());
    writes.forEach(this::apply);
    return new TransactionResult(succeeded, read);
  }

  private boolean holds(Compare compare) {
    KeyValue row = rows.get(compare.getKey());
    return switch (compare.getIsCase()) {
      case VERSION -> row.getVersion() == compare.getVersion();
      case PRESENT -> rows.has(row.getKey()) == compare.getPresent();
      case VALUE -> rows.has(row.getKey()) && row.getValue().equals(compare.getValue());
      case IS_NOT_SET -> false;
    };
  }

  private void requireValueSizes(List<Write> writes) {
    Map<ByteString, Integer> sizes = new HashMap<>();
    for (Write write : writes) {
      int before = sizes.getOrDefault(write.getKey(), rows.get(write.getKey()).getValue().size());
      int after = write.hasAppend() ? before + write.getAppend().size() : write.getPut().size();
      FakeRows.requireValueSize(after);
      sizes.put(write.getKey(), after);
    }
  }

  private void requireLeases(List<Write> writes) {
    Map<ByteString, Long> holders = new HashMap<>();
    for (Write write : writes) {
      long holder = holders.getOrDefault(write.getKey(), rows.get(write.getKey()).getLease());
      expiry.requireLease(write.getExpiry());
      expiry.requireRoom(
          holder,
          write.getExpiry(),
          writes.stream().filter(each -> each.getExpiry().equals(write.getExpiry())).count());
      holders.put(
          write.getKey(), write.hasAppend() ? holder : write.getExpiry().getLease().getId());
    }
  }

  private void apply(Write write) {
    if (write.hasExpiry()) {
      expiry.put(
          PutWithRequest.newBuilder()
              .setKey(write.getKey())
              .setValue(write.getPut())
              .setExpiry(write.getExpiry())
              .build());
    } else if (write.hasPut()) {
      rows.put(write.getKey(), write.getPut());
    } else if (write.hasAppend()) {
      rows.append(write.getKey(), write.getAppend());
    } else {
      rows.delete(write.getKey());
    }
  }
}
