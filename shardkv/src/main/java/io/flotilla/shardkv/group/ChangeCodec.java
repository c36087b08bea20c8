package io.flotilla.shardkv.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.store.row.HeadHint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.OptionalLong;

/** Encodes the changes that carry no time; see docs/formats/commands.md. Stateless; any thread. */
final class ChangeCodec {
  private static final int SWAP_PRESENT = 4;
  private static final int SWAP_ABSENT = 5;
  private static final int HINTED_PUT = 14;

  /** The tag of each change, and how its arguments are written and read. They never change. */
  private static final Form<?>[] FORMS = {
    new Form<>(
        1,
        Change.Put.class,
        (put, out) -> out.bytes(put.value()),
        in -> new Change.Put(in.readBytes())),
    new Form<>(
        2,
        Change.Append.class,
        (append, out) -> out.bytes(append.value()),
        in -> new Change.Append(in.readBytes())),
    new Form<>(3, Change.Delete.class, (delete, out) -> {}, in -> new Change.Delete()),
    new Form<>(
        SWAP_PRESENT,
        Change.CompareAndSet.class,
        (swap, out) -> out.bytes(swap.expected().orElseThrow()).bytes(swap.value()),
        in -> new Change.CompareAndSet(Optional.of(in.readBytes()), in.readBytes())),
    new Form<>(
        SWAP_ABSENT,
        Change.CompareAndSet.class,
        (swap, out) -> out.bytes(swap.value()),
        in -> new Change.CompareAndSet(Optional.empty(), in.readBytes())),
    new Form<>(
        6,
        Change.PutIfVersion.class,
        (put, out) -> out.number(put.version()).bytes(put.value()),
        in -> new Change.PutIfVersion(in.readUInt64(), in.readBytes())),
    new Form<>(
        7,
        Change.DeleteIfVersion.class,
        (delete, out) -> out.number(delete.version()),
        in -> new Change.DeleteIfVersion(in.readUInt64())),
    new Form<>(
        8,
        Change.Increment.class,
        (increment, out) -> out.number(increment.delta()),
        in -> new Change.Increment(in.readUInt64())),
    new Form<>(
        13,
        Change.Replace.class,
        (put, out) -> out.number(put.ifVersion().orElse(-1) + 1).bytes(put.value()),
        in -> new Change.Replace(condition(in.readUInt64()), in.readBytes())),
    new Form<>(HINTED_PUT, Change.Put.class, ChangeCodec::writeHinted, ChangeCodec::readHinted),
  };

  private record Form<C extends Change>(int tag, Class<C> type, Writer<C> writer, Reader reader) {
    void write(KvCommand.Mutate operation, Fields out) throws IOException {
      OpId id = operation.id();
      out.number(KvCommandCodec.VERSION).number(tag).number(operation.shard()).fixed(id.session());
      if (id.hasSession()) {
        out.number(id.seq()).number(id.firstIncomplete());
      }
      writer.write(type.cast(operation.change()), out.bytes(operation.key()));
    }
  }

  private interface Writer<C> {
    void write(C change, Fields out) throws IOException;
  }

  private interface Reader {
    Change read(CodedInputStream in) throws IOException;
  }

  private ChangeCodec() {}

  static boolean hasTag(byte tag) {
    for (Form<?> form : FORMS) {
      if (form.tag() == tag) {
        return true;
      }
    }
    return false;
  }

  /** Measures the command first, because the log keeps its buffer in memory for a long time. */
  static ByteString encode(KvCommand.Mutate operation) {
    Form<?> form = formOf(operation.change());
    try {
      Fields fields = new Fields();
      form.write(operation, fields);
      byte[] bytes = new byte[fields.size];
      fields.out = Optional.of(CodedOutputStream.newInstance(bytes));
      form.write(operation, fields);
      return UnsafeByteOperations.unsafeWrap(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("a buffer in memory failed", e);
    }
  }

  /** Empty if the tag is unknown or a field is out of range. */
  static Optional<KvCommand> decode(byte tag, CodedInputStream in) throws IOException {
    int shard = in.readUInt32();
    long session = in.readFixed64();
    OpId id = session == 0 ? OpId.NONE : new OpId(session, in.readUInt64(), in.readUInt64());
    ByteString key = in.readBytes();
    // Values alias their entry, which is barely larger, unless it also holds an expected value.
    in.enableAliasing(tag != SWAP_PRESENT);
    for (Form<?> form : FORMS) {
      if (form.tag() == tag) {
        KvCommand command = new KvCommand.Mutate(shard, id, key, form.reader().read(in));
        boolean isSound = Limits.isShard(shard) && in.isAtEnd();
        return isSound ? Optional.of(command) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  private static void writeHinted(Change.Put put, Fields out) throws IOException {
    HeadHint hint = put.hint().orElseThrow();
    out.number(hint.index()).number(hint.epoch()).number(hint.counter()).number(hint.valueBytes());
    out.bytes(put.value());
  }

  private static Change readHinted(CodedInputStream in) throws IOException {
    HeadHint hint =
        new HeadHint(in.readUInt64(), in.readUInt64(), in.readUInt64(), in.readUInt32());
    return new Change.Put(in.readBytes(), Optional.of(hint));
  }

  private static OptionalLong condition(long versionPlusOne) {
    return versionPlusOne == 0 ? OptionalLong.empty() : OptionalLong.of(versionPlusOne - 1);
  }

  private static Form<?> formOf(Change change) {
    int tag = secondTagOf(change);
    for (Form<?> form : FORMS) {
      if (tag != 0 ? form.tag() == tag : form.type().isInstance(change)) {
        return form;
      }
    }
    throw new AssertionError("ChangeCodec has no form for " + change.getClass());
  }

  /** Two types have a second form. This is its tag if the change needs it, and otherwise 0. */
  private static int secondTagOf(Change change) {
    if (change instanceof Change.Put put && put.hint().isPresent()) {
      return HINTED_PUT;
    }
    return change instanceof Change.CompareAndSet swap && swap.expected().isEmpty()
        ? SWAP_ABSENT
        : 0;
  }

  /** Adds up the sizes of fields, and also writes them once it has a stream. */
  private static final class Fields {
    int size;
    Optional<CodedOutputStream> out = Optional.empty();

    Fields number(long number) throws IOException {
      size += CodedOutputStream.computeUInt64SizeNoTag(number);
      if (out.isPresent()) {
        out.get().writeUInt64NoTag(number);
      }
      return this;
    }

    Fields bytes(ByteString bytes) throws IOException {
      size += CodedOutputStream.computeBytesSizeNoTag(bytes);
      if (out.isPresent()) {
        out.get().writeBytesNoTag(bytes);
      }
      return this;
    }

    void fixed(long number) throws IOException {
      size += Long.BYTES;
      if (out.isPresent()) {
        out.get().writeFixed64NoTag(number);
      }
    }
  }
}
