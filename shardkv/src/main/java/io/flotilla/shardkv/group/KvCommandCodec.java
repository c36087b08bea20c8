package io.flotilla.shardkv.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.internal.v1.DigestStep;
import io.flotilla.internal.v1.GroupCommandRequest;
import io.flotilla.internal.v1.MoveStamp;
import io.flotilla.internal.v1.PieceRequest;
import io.flotilla.internal.v1.Trim;
import io.flotilla.shardkv.digest.DigestCursor;
import io.flotilla.shardkv.rules.KvCommand;
import io.flotilla.shardkv.rules.txn.TransactionReader;
import io.flotilla.shardkv.rules.txn.TransactionWriter;
import io.flotilla.v1.Operation;
import java.io.IOException;
import java.util.Optional;

/**
 * Encodes commands for the log. Each starts with a version byte and a tag byte. {@link ChangeCodec}
 * encodes changes of one key, {@link ExpiryCodec} the commands that carry a time, and {@link
 * TransactionWriter} those of transactions and range deletes. All other commands continue with a
 * protobuf message.
 *
 * <p>Decoding accepts any bytes and never throws. Stateless; any thread.
 */
public final class KvCommandCodec {
  static final byte VERSION = 1;

  private static final byte CONTROL = 16;
  private static final byte PIECE = 17;
  private static final byte FREEZE = 18;
  private static final byte TRIM = 19;
  private static final byte DIGEST = 20;
  private static final byte PREPARE = 40;
  private static final byte DECIDE = 41;
  private static final byte SETTLE = 42;
  private static final byte DECIDE_ONCE = 43;
  private static final byte DELETE_RANGE = 45;
  private static final byte DELETE_RANGE_WITHOUT_LOCK_KEYS = 46;
  private static final byte RESERVED = 50;

  /** Version and tag. */
  private static final int HEAD_BYTES = 2;

  private static final int COPIED_BYTES_MAX = 4 << 10;

  private KvCommandCodec() {}

  /** The bytes of a command. */
  public static ByteString encode(KvCommand command) {
    if (ExpiryCodec.encodes(command)) {
      return ExpiryCodec.encode(command);
    }

    if (command instanceof KvCommand.Mutate operation) {
      return ChangeCodec.encode(operation);
    } else if (command instanceof KvCommand.Decide decide) {
      return tagged(
          decide.request().isPresent() ? DECIDE_ONCE : DECIDE, TransactionWriter.encode(decide));
    } else if (command instanceof KvCommand.Prepare prepare) {
      return tagged(PREPARE, TransactionWriter.encode(prepare));
    } else if (command instanceof KvCommand.DeleteRange step) {
      return tagged(
          step.range().omitsLockKeys() ? DELETE_RANGE_WITHOUT_LOCK_KEYS : DELETE_RANGE,
          TransactionWriter.encode(step));
    } else if (command instanceof KvCommand.Settle settle) {
      return tagged(SETTLE, TransactionWriter.encode(settle));
    } else if (command instanceof KvCommand.Reserved step) {
      return tagged(RESERVED, ReservedCodec.encode(step));
    } else if (command instanceof KvCommand.Piece piece) {
      return encodePiece(MoveMessages.toProto(piece).toByteString());
    } else if (command instanceof KvCommand.Freeze freeze) {
      return tagged(FREEZE, MoveMessages.toProto(freeze.stamp()).toByteString());
    } else if (command instanceof KvCommand.Trim trim) {
      return tagged(TRIM, MoveMessages.toProto(trim).toByteString());
    } else if (command instanceof KvCommand.Digest digest) {
      return tagged(
          DIGEST,
          DigestStep.newBuilder()
              .setRun(digest.run())
              .setFrom(digest.from())
              .build()
              .toByteString());
    }
    return tagged(CONTROL, MoveMessages.toProto(command).toByteString());
  }

  /**
   * The command for a serialized {@link PieceRequest} that {@link MoveMessages#piece} has accepted.
   */
  public static ByteString encodePiece(ByteString request) {
    return tagged(PIECE, request);
  }

  /**
   * Whether this release has a command of that version and tag. A command that it lacks was
   * proposed by a newer release, and other replicas have applied it.
   */
  static boolean isKnown(ByteString command) {
    return hasKnownHead(command) && hasKnownHead(ExpiryCodec.bare(command));
  }

  private static boolean hasKnownHead(ByteString bytes) {
    if (bytes.size() < HEAD_BYTES) {
      return true;
    }
    byte tag = bytes.byteAt(1);
    boolean isOfGroup = tag >= CONTROL && tag <= DIGEST;
    boolean isOfTransaction = tag >= PREPARE && tag <= DECIDE_ONCE;
    return bytes.byteAt(0) == VERSION
        && (ChangeCodec.hasTag(tag)
            || isOfRangeDelete(tag)
            || isOfTransaction
            || tag == RESERVED
            || isOfGroup
            || ExpiryCodec.hasTag(tag));
  }

  private static boolean isOfRangeDelete(byte tag) {
    return tag == DELETE_RANGE || tag == DELETE_RANGE_WITHOUT_LOCK_KEYS;
  }

  /** Decodes a command; empty if the bytes are malformed. */
  public static Optional<KvCommand> decode(ByteString bytes) {
    if (bytes.size() < 2 || bytes.byteAt(0) != VERSION) {
      return Optional.empty();
    }
    byte tag = bytes.byteAt(1);
    try {
      if (ChangeCodec.hasTag(tag)) {
        CodedInputStream in = bytes.newCodedInput();
        in.skipRawBytes(HEAD_BYTES);
        return ChangeCodec.decode(tag, in);
      }
      ByteString body = bytes.substring(HEAD_BYTES);
      if (ExpiryCodec.hasTag(tag)) {
        return ExpiryCodec.decode(tag, body);
      }

      return switch (tag) {
        case CONTROL -> MoveMessages.command(GroupCommandRequest.parseFrom(body));
        case PIECE -> MoveMessages.piece(PieceRequest.parseFrom(body)).map(KvCommand.class::cast);
        case FREEZE -> MoveMessages.stamp(MoveStamp.parseFrom(body)).map(KvCommand.Freeze::new);
        case TRIM -> MoveMessages.trim(Trim.parseFrom(body)).map(KvCommand.class::cast);
        case PREPARE -> TransactionReader.prepare(body).map(KvCommand.class::cast);
        case DECIDE, DECIDE_ONCE ->
            TransactionReader.decide(body, tag == DECIDE_ONCE).map(KvCommand.class::cast);
        case DELETE_RANGE, DELETE_RANGE_WITHOUT_LOCK_KEYS ->
            TransactionReader.deleteRange(body, tag != DELETE_RANGE).map(KvCommand.class::cast);
        case SETTLE -> TransactionReader.settle(body).map(KvCommand.class::cast);
        case RESERVED -> ReservedCodec.command(Operation.parseFrom(body));
        case DIGEST -> {
          DigestStep step = DigestStep.parseFrom(body);
          yield step.getFrom().size() <= DigestCursor.BYTES_MAX
              ? Optional.of(new KvCommand.Digest(step.getRun(), step.getFrom()))
              : Optional.empty();
        }
        default -> Optional.empty();
      };
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Whether parked calls may be waiting for this command. That holds for all commands except client
   * operations and the pieces of a shard that its source still serves.
   */
  static boolean isUrgent(ByteString entry) {
    ByteString bytes = ExpiryCodec.bare(entry);
    if (bytes.size() < HEAD_BYTES
        || bytes.byteAt(1) < CONTROL
        || ChangeCodec.hasTag(bytes.byteAt(1))
        || bytes.byteAt(1) == RESERVED
        || isOfRangeDelete(bytes.byteAt(1))
        || bytes.byteAt(1) == PREPARE
        || bytes.byteAt(1) == DECIDE
        || bytes.byteAt(1) == DECIDE_ONCE) {
      return false;
    }
    return bytes.byteAt(1) != PIECE
        || decode(bytes)
            .filter(command -> command instanceof KvCommand.Piece piece && piece.isAwaited())
            .isPresent();
  }

  static ByteString tagged(byte tag, ByteString message) {
    return joined(ByteString.copyFrom(new byte[] {VERSION, tag}), message);
  }

  /** A small entry is copied into one array, because each of its readers would walk a rope. */
  static ByteString joined(ByteString head, ByteString body) {
    ByteString whole = head.concat(body);
    return whole.size() > COPIED_BYTES_MAX
        ? whole
        : UnsafeByteOperations.unsafeWrap(whole.toByteArray());
  }
}
