package io.flotilla.shardkv.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Int32Value;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.internal.v1.DigestStep;
import io.flotilla.internal.v1.GroupCommandRequest;
import io.flotilla.internal.v1.MoveStamp;
import io.flotilla.internal.v1.PieceRequest;
import io.flotilla.internal.v1.Trim;
import io.flotilla.shardkv.digest.DigestCursor;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvCommand.BeginEra;
import io.flotilla.shardkv.rules.command.KvCommand.Dated;
import io.flotilla.shardkv.rules.command.KvCommand.Decide;
import io.flotilla.shardkv.rules.command.KvCommand.DeleteRange;
import io.flotilla.shardkv.rules.command.KvCommand.Digest;
import io.flotilla.shardkv.rules.command.KvCommand.Freeze;
import io.flotilla.shardkv.rules.command.KvCommand.Mutate;
import io.flotilla.shardkv.rules.command.KvCommand.Piece;
import io.flotilla.shardkv.rules.command.KvCommand.Prepare;
import io.flotilla.shardkv.rules.command.KvCommand.Reap;
import io.flotilla.shardkv.rules.command.KvCommand.ReapKey;
import io.flotilla.shardkv.rules.command.KvCommand.Reserved;
import io.flotilla.shardkv.rules.command.KvCommand.Settle;
import io.flotilla.shardkv.rules.command.TransactionReader;
import io.flotilla.shardkv.rules.command.TransactionWriter;
import io.flotilla.v1.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Encodes commands for the log; see docs/formats/commands.md. Each starts with a version byte and a
 * tag byte. {@link ChangeCodec} has the tags of the changes that carry no time, and this class has
 * all others.
 *
 * <p>Decoding accepts any bytes and never throws. Stateless; any thread.
 */
public final class KvCommandCodec {
  static final byte VERSION = 1;

  static final byte DATED = 12;
  private static final byte PIECE = 17;
  private static final byte PREPARE = 40;
  private static final byte PREPARES = 47;

  /** Version and tag. */
  private static final int HEAD_BYTES = 2;

  private static final int COPIED_BYTES_MAX = 4 << 10;

  /** The tags never change. A command is written in the first form that takes it. */
  private static final Form<?>[] FORMS = {
    form(DATED, Dated.class, ExpiryCodec::encode, ExpiryCodec::dated),
    form(9, Mutate.class, ExpiryCodec::encode, ExpiryCodec::timed),
    form(10, Reap.class, ExpiryCodec::encode, ExpiryCodec::reap),
    form(11, ReapKey.class, ExpiryCodec::encode, ExpiryCodec::reapKey),
    form(PREPARE, Prepare.class, TransactionWriter::encode, TransactionReader::prepare),
    form(
        PREPARES,
        KvCommand.Prepares.class,
        all -> joined(all.each().stream().map(KvCommandCodec::encode).toList()),
        KvCommandCodec::prepares),
    form(41, Decide.class, TransactionWriter::encode, body -> TransactionReader.decide(body, false))
        .only(decide -> decide.request().isEmpty()),
    form(43, Decide.class, TransactionWriter::encode, body -> TransactionReader.decide(body, true)),
    form(42, Settle.class, TransactionWriter::encode, TransactionReader::settle).urgent(),
    form(
            45,
            DeleteRange.class,
            TransactionWriter::encode,
            body -> TransactionReader.deleteRange(body, false))
        .only(step -> !step.range().omitsLockKeys()),
    form(
        46,
        DeleteRange.class,
        TransactionWriter::encode,
        body -> TransactionReader.deleteRange(body, true)),
    form(
        50,
        Reserved.class,
        ReservedCodec::encode,
        body -> ReservedCodec.command(Operation.parseFrom(body))),
    form(
        PIECE,
        Piece.class,
        piece -> MoveMessages.toProto(piece).toByteString(),
        body -> MoveMessages.piece(PieceRequest.parseFrom(body))),
    form(
            18,
            Freeze.class,
            freeze -> MoveMessages.toProto(freeze.stamp()).toByteString(),
            body -> MoveMessages.stamp(MoveStamp.parseFrom(body)).map(Freeze::new))
        .urgent(),
    form(
            19,
            KvCommand.Trim.class,
            trim -> MoveMessages.toProto(trim).toByteString(),
            body -> MoveMessages.trim(Trim.parseFrom(body)))
        .urgent(),
    form(20, Digest.class, KvCommandCodec::encodeDigest, KvCommandCodec::digest).urgent(),
    form(
            21,
            BeginEra.class,
            begin -> Int32Value.of(begin.era()).toByteString(),
            body -> Optional.of(new BeginEra(Int32Value.parseFrom(body).getValue())))
        .urgent(),
    form(
            16,
            KvCommand.class,
            fromController -> MoveMessages.toProto(fromController).toByteString(),
            body -> MoveMessages.command(GroupCommandRequest.parseFrom(body)))
        .urgent(),
  };

  /** Stands for every tag that is not in the table. */
  private static final Form<?> ABSENT =
      form(0, KvCommand.class, command -> ByteString.EMPTY, body -> Optional.empty());

  private record Form<C extends KvCommand>(
      int tag,
      Class<C> type,
      Predicate<C> condition,
      Function<C, ByteString> writer,
      Reader reader,
      boolean isUrgent) {
    Form<C> only(Predicate<C> narrower) {
      return new Form<>(tag, type, narrower, writer, reader, isUrgent);
    }

    Form<C> urgent() {
      return new Form<>(tag, type, condition, writer, reader, true);
    }

    boolean takes(KvCommand command) {
      return type.isInstance(command) && condition.test(type.cast(command));
    }

    ByteString write(KvCommand command) {
      return tagged(tag, writer.apply(type.cast(command)));
    }

    @SuppressWarnings("unchecked") // an Optional is immutable
    Optional<KvCommand> read(ByteString body) throws IOException {
      return (Optional<KvCommand>) reader.read(body);
    }
  }

  private interface Reader {
    /** Empty if a field is out of range. */
    Optional<? extends KvCommand> read(ByteString body) throws IOException;
  }

  private KvCommandCodec() {}

  /** The bytes of a command. */
  public static ByteString encode(KvCommand command) {
    if (command instanceof Mutate operation && !(operation.change() instanceof Change.Timed)) {
      return ChangeCodec.encode(operation);
    }
    for (Form<?> form : FORMS) {
      if (form.takes(command)) {
        return form.write(command);
      }
    }
    throw new AssertionError("KvCommandCodec has no form for " + command.getClass());
  }

  /**
   * The command for a serialized {@link PieceRequest} that {@link MoveMessages#piece} has accepted.
   */
  public static ByteString encodePiece(ByteString request) {
    return tagged(PIECE, request);
  }

  /** The command for prepares that are encoded already. */
  public static ByteString encodePrepares(List<ByteString> prepares) {
    return tagged(PREPARES, joined(prepares));
  }

  /** Decodes a command; empty if the bytes are malformed. */
  public static Optional<KvCommand> decode(ByteString bytes) {
    if (bytes.size() < HEAD_BYTES || bytes.byteAt(0) != VERSION) {
      return Optional.empty();
    }
    byte tag = bytes.byteAt(1);
    try {
      if (ChangeCodec.hasTag(tag)) {
        CodedInputStream in = bytes.newCodedInput();
        in.skipRawBytes(HEAD_BYTES);
        return ChangeCodec.decode(tag, in);
      }
      return formOf(tag).read(bytes.substring(HEAD_BYTES));
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Whether this release has a command of that version and tag. A command that it lacks was
   * proposed by a newer release, and other replicas have applied it.
   */
  static boolean isKnown(ByteString command) {
    return hasKnownHead(command) && hasKnownHead(ExpiryCodec.bare(command));
  }

  /**
   * Whether parked calls may be waiting for this command. That holds for the urgent forms, and for
   * the pieces of a shard that its source no longer serves.
   */
  static boolean isUrgent(ByteString entry) {
    ByteString bytes = ExpiryCodec.bare(entry);
    if (bytes.size() < HEAD_BYTES) {
      return false;
    }
    return bytes.byteAt(1) == PIECE
        ? decode(bytes).filter(read -> read instanceof Piece piece && piece.isAwaited()).isPresent()
        : formOf(bytes.byteAt(1)).isUrgent();
  }

  private static boolean hasKnownHead(ByteString bytes) {
    if (bytes.size() < HEAD_BYTES) {
      return true;
    }
    byte tag = bytes.byteAt(1);
    return bytes.byteAt(0) == VERSION
        && (ChangeCodec.hasTag(tag) || formOf(tag).tag() != ABSENT.tag());
  }

  private static Form<?> formOf(byte tag) {
    for (Form<?> form : FORMS) {
      if (form.tag() == tag) {
        return form;
      }
    }
    return ABSENT;
  }

  private static <C extends KvCommand> Form<C> form(
      int tag, Class<C> type, Function<C, ByteString> writer, Reader reader) {
    return new Form<>(tag, type, command -> true, writer, reader, false);
  }

  private static ByteString joined(List<ByteString> commands) {
    ByteBuffer body =
        ByteBuffer.allocate(commands.stream().mapToInt(each -> Integer.BYTES + each.size()).sum());
    commands.forEach(each -> each.copyTo(body.putInt(each.size())));
    return UnsafeByteOperations.unsafeWrap(body.flip());
  }

  private static Optional<KvCommand.Prepares> prepares(ByteString body) throws IOException {
    List<KvCommand> prepares = new ArrayList<>();
    CodedInputStream in = body.newCodedInput();
    while (!in.isAtEnd()) {
      ByteString command =
          UnsafeByteOperations.unsafeWrap(in.readRawBytes(Integer.reverseBytes(in.readFixed32())));
      ByteString bare = ExpiryCodec.bare(command);
      if (bare.size() < HEAD_BYTES || bare.byteAt(1) != PREPARE) {
        return Optional.empty();
      }
      prepares.add(decode(command).orElseThrow(() -> new IOException("malformed prepare")));
    }
    return Optional.of(new KvCommand.Prepares(prepares));
  }

  private static ByteString encodeDigest(Digest step) {
    return DigestStep.newBuilder().setRun(step.run()).setFrom(step.from()).build().toByteString();
  }

  private static Optional<Digest> digest(ByteString body) throws IOException {
    DigestStep step = DigestStep.parseFrom(body);
    return step.getFrom().size() <= DigestCursor.BYTES_MAX
        ? Optional.of(new Digest(step.getRun(), step.getFrom()))
        : Optional.empty();
  }

  /** A small entry is copied into one array, because each of its readers would walk a rope. */
  private static ByteString tagged(int tag, ByteString body) {
    ByteString whole = ByteString.copyFrom(new byte[] {VERSION, (byte) tag}).concat(body);
    return whole.size() > COPIED_BYTES_MAX
        ? whole
        : UnsafeByteOperations.unsafeWrap(whole.toByteArray());
  }
}
