package io.flotilla.shardkv.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.check.Check;
import io.flotilla.internal.v1.DigestStep;
import io.flotilla.internal.v1.GroupCommandRequest;
import io.flotilla.internal.v1.MoveStamp;
import io.flotilla.internal.v1.PieceRequest;
import io.flotilla.internal.v1.Trim;
import io.flotilla.shardkv.digest.DigestCursor;
import io.flotilla.shardkv.rules.Change;
import io.flotilla.shardkv.rules.KvCommand;
import io.flotilla.shardkv.rules.Limits;
import io.flotilla.shardkv.rules.OpId;
import io.flotilla.shardkv.rules.txn.TransactionReader;
import io.flotilla.shardkv.rules.txn.TransactionWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * Encodes commands for the log. Each starts with a version byte and a tag byte. A client operation
 * continues with the shard (varint), the session (eight bytes), seq and firstIncomplete (varints,
 * omitted for session 0), the key and the change's arguments. Byte strings have a varint length
 * prefix. {@link TransactionWriter} encodes the commands of transactions. All other commands
 * continue with a protobuf message.
 *
 * <p>Decoding accepts any bytes and never throws. Stateless; any thread.
 */
public final class KvCommandCodec {
  private static final byte VERSION = 1;

  private static final byte PUT = 1;
  private static final byte APPEND = 2;
  private static final byte DELETE = 3;
  private static final byte SWAP_PRESENT = 4;
  private static final byte SWAP_ABSENT = 5;
  private static final byte PUT_IF_VERSION = 6;
  private static final byte DELETE_IF_VERSION = 7;
  private static final byte INCREMENT = 8;
  private static final byte CONTROL = 16;
  private static final byte PIECE = 17;
  private static final byte FREEZE = 18;
  private static final byte TRIM = 19;
  private static final byte DIGEST = 20;
  private static final byte PREPARE = 40;
  private static final byte DECIDE = 41;
  private static final byte SETTLE = 42;
  private static final byte DECIDE_ONCE = 43;

  /** Version and tag. */
  private static final int HEAD_BYTES = 2;

  private KvCommandCodec() {}

  /** The bytes of a command. */
  public static ByteString encode(KvCommand command) {
    if (ExpiryCodec.encodes(command)) {
      return ExpiryCodec.encode(command);
    }

    if (command instanceof KvCommand.Mutate operation) {
      return mutate(operation);
    } else if (command instanceof KvCommand.Decide decide) {
      return tagged(
          decide.request().isPresent() ? DECIDE_ONCE : DECIDE, TransactionWriter.encode(decide));
    } else if (command instanceof KvCommand.Prepare prepare) {
      return tagged(PREPARE, TransactionWriter.encode(prepare));
    } else if (command instanceof KvCommand.Settle settle) {
      return tagged(SETTLE, TransactionWriter.encode(settle));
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
    boolean isOperation = tag >= PUT && tag <= INCREMENT;
    boolean isOfGroup = tag >= CONTROL && tag <= DIGEST;
    boolean isOfTransaction = tag >= PREPARE && tag <= DECIDE_ONCE;
    return bytes.byteAt(0) == VERSION
        && (isOperation || isOfTransaction || isOfGroup || ExpiryCodec.hasTag(tag));
  }

  /** Decodes a command; empty if the bytes are malformed. */
  public static Optional<KvCommand> decode(ByteString bytes) {
    if (bytes.size() < 2 || bytes.byteAt(0) != VERSION) {
      return Optional.empty();
    }
    byte tag = bytes.byteAt(1);
    ByteString body = bytes.substring(2);
    try {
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
        case SETTLE -> TransactionReader.settle(body).map(KvCommand.class::cast);
        case DIGEST -> {
          DigestStep step = DigestStep.parseFrom(body);
          yield step.getFrom().size() <= DigestCursor.BYTES_MAX
              ? Optional.of(new KvCommand.Digest(step.getRun(), step.getFrom()))
              : Optional.empty();
        }
        default -> operation(tag, body.newCodedInput());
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
    return ByteString.copyFrom(new byte[] {VERSION, tag}).concat(message);
  }

  private static ByteString mutate(KvCommand.Mutate operation) {
    Body body = body(operation.change());
    byte[] bytes = new byte[encodedBytes(operation, body)];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeRawByte(VERSION);
      out.writeRawByte(body.tag());
      out.writeUInt32NoTag(operation.shard());
      OpId id = operation.id();
      out.writeFixed64NoTag(id.session());
      if (id.hasSession()) {
        out.writeUInt64NoTag(id.seq());
        out.writeUInt64NoTag(id.firstIncomplete());
      }
      out.writeBytesNoTag(operation.key());
      if (body.tag() == SWAP_PRESENT) {
        out.writeBytesNoTag(body.expected());
      } else if (body.hasNumber()) {
        out.writeUInt64NoTag(body.number());
      }
      if (body.hasValue()) {
        out.writeBytesNoTag(body.value());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a buffer in memory failed", e);
    }
    out.checkNoSpaceLeft();
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** The exact size, because the log keeps the buffer in memory for a long time. */
  private static int encodedBytes(KvCommand.Mutate operation, Body body) {
    OpId id = operation.id();
    int bytes =
        HEAD_BYTES
            + CodedOutputStream.computeUInt32SizeNoTag(operation.shard())
            + Long.BYTES
            + CodedOutputStream.computeBytesSizeNoTag(operation.key());
    if (id.hasSession()) {
      bytes +=
          CodedOutputStream.computeUInt64SizeNoTag(id.seq())
              + CodedOutputStream.computeUInt64SizeNoTag(id.firstIncomplete());
    }
    if (body.tag() == SWAP_PRESENT) {
      bytes += CodedOutputStream.computeBytesSizeNoTag(body.expected());
    } else if (body.hasNumber()) {
      bytes += CodedOutputStream.computeUInt64SizeNoTag(body.number());
    }
    return body.hasValue() ? bytes + CodedOutputStream.computeBytesSizeNoTag(body.value()) : bytes;
  }

  /** The logged fields of a change. */
  private record Body(byte tag, ByteString value, ByteString expected, long number) {
    boolean hasNumber() {
      return tag == PUT_IF_VERSION || tag == DELETE_IF_VERSION || tag == INCREMENT;
    }

    boolean hasValue() {
      return tag != DELETE && tag != DELETE_IF_VERSION && tag != INCREMENT;
    }
  }

  private static Body body(Change change) {
    ByteString none = ByteString.EMPTY;
    if (change instanceof Change.Put put) {
      return new Body(PUT, put.value(), none, 0);
    } else if (change instanceof Change.Append append) {
      return new Body(APPEND, append.value(), none, 0);
    } else if (change instanceof Change.Delete) {
      return new Body(DELETE, none, none, 0);
    } else if (change instanceof Change.DeleteIfVersion delete) {
      return new Body(DELETE_IF_VERSION, none, none, delete.version());
    } else if (change instanceof Change.Increment increment) {
      return new Body(INCREMENT, none, none, increment.delta());
    } else if (change instanceof Change.CompareAndSet swap) {
      byte tag = swap.expected().isPresent() ? SWAP_PRESENT : SWAP_ABSENT;
      return new Body(tag, swap.value(), swap.expected().orElse(none), 0);
    } else if (change instanceof Change.PutIfVersion put) {
      Check.that(put.version() >= 0, "version %d", put.version());
      return new Body(PUT_IF_VERSION, put.value(), none, put.version());
    }
    throw new AssertionError("no tag for " + change.getClass());
  }

  private static Optional<KvCommand> operation(byte tag, CodedInputStream in) throws IOException {
    int shard = in.readUInt32();
    long session = in.readFixed64();
    OpId id = session == 0 ? OpId.NONE : new OpId(session, in.readUInt64(), in.readUInt64());
    ByteString key = in.readBytes();
    Optional<Change> change = change(tag, in);
    boolean isSound = shard >= 0 && shard < Limits.SHARDS_MAX && in.isAtEnd();
    return isSound ? change.map(it -> new KvCommand.Mutate(shard, id, key, it)) : Optional.empty();
  }

  private static Optional<Change> change(byte tag, CodedInputStream in) throws IOException {
    // Values alias their entry, which is barely larger, unless it also holds an expected value.
    in.enableAliasing(tag != SWAP_PRESENT);
    return switch (tag) {
      case PUT -> Optional.of(new Change.Put(in.readBytes()));
      case APPEND -> Optional.of(new Change.Append(in.readBytes()));
      case DELETE -> Optional.of(new Change.Delete());
      case DELETE_IF_VERSION -> Optional.of(new Change.DeleteIfVersion(in.readUInt64()));
      case INCREMENT -> Optional.of(new Change.Increment(in.readUInt64()));
      case SWAP_PRESENT -> {
        Optional<ByteString> expected = Optional.of(in.readBytes());
        yield Optional.of(new Change.CompareAndSet(expected, in.readBytes()));
      }
      case SWAP_ABSENT -> Optional.of(new Change.CompareAndSet(Optional.empty(), in.readBytes()));
      case PUT_IF_VERSION -> {
        long version = in.readUInt64();
        yield Optional.of(new Change.PutIfVersion(version, in.readBytes()));
      }
      default -> Optional.empty();
    };
  }
}
