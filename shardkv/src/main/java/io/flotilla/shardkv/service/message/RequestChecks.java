package io.flotilla.shardkv.service.message;

import com.google.protobuf.MessageLite;
import io.flotilla.v1.Operation;
import io.flotilla.v1.TransactRequest;
import java.util.zip.CRC32C;

/**
 * Gives the id of a plain call a checksum of its request, by which a shard sees that an id is used
 * for two writes. A retry may come through a later release, so the checksum never changes. Pure.
 *
 * <p>The Java client numbers its writes itself, so its calls do not pay for a checksum.
 */
public final class RequestChecks {
  private RequestChecks() {}

  /** An operation on one key, with the checksum in its id if it has one. */
  public static Operation.Builder added(Operation operation) {
    Operation.Builder checked = operation.toBuilder();
    if (operation.hasOp()) {
      int kind = operation.getRequestCase().getNumber();
      Object request = operation.getField(Operation.getDescriptor().findFieldByNumber(kind));
      checked.getOpBuilder().setRequestCheck(checksum(kind, (MessageLite) request));
    }
    return checked;
  }

  /** The same for a transaction. A retry may have another priority. */
  public static TransactRequest added(TransactRequest request) {
    if (!request.hasOp()) {
      return request;
    }
    int check = checksum(0, request.toBuilder().clearOp().clearPriority().build());
    return request.toBuilder().setOp(request.getOp().toBuilder().setRequestCheck(check)).build();
  }

  /** The checksum that came with a write to one key or with a decide; 0 for none. */
  public static int of(Operation operation) {
    if (operation.hasDecide()) {
      return operation.getDecide().getPart().getOp().getRequestCheck();
    }
    return OperationTable.isWrite(operation) ? operation.getOp().getRequestCheck() : 0;
  }

  private static int checksum(int kind, MessageLite request) {
    CRC32C crc = new CRC32C();
    crc.update(kind);
    crc.update(request.toByteArray());
    return crc.getValue() == 0 ? 1 : (int) crc.getValue();
  }
}
