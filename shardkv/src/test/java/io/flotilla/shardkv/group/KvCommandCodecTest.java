package io.flotilla.shardkv.group;

import static io.flotilla.shardkv.rules.TestGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.raft.GroupId;
import io.flotilla.shardkv.rules.TestGroup;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.command.PieceCursor;
import io.flotilla.shardkv.rules.state.Eras;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.Stamp;
import io.flotilla.shardkv.store.row.HeadHint;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KvCommandCodecTest {
  private static final Stamp STAMP = new Stamp(3, 7, 9, new GroupId(2, 5));
  private static final OpId ID = new OpId(-5, 1L << 40, 17);

  private static final List<KvCommand> COMMANDS =
      List.of(
          new KvCommand.Mutate(7, ID, bytes("key"), new Change.Put(bytes("value"))),
          new KvCommand.Mutate(7, OpId.NONE, bytes("key"), new Change.Append(bytes("value"))),
          new KvCommand.Mutate(16_383, ID, bytes(""), new Change.Delete()),
          new KvCommand.Mutate(
              0, ID, bytes("k"), new Change.CompareAndSet(Optional.of(bytes("")), bytes("v"))),
          new KvCommand.Mutate(
              0, ID, bytes("k"), new Change.CompareAndSet(Optional.empty(), bytes(""))),
          new KvCommand.Mutate(1, ID, bytes("k"), new Change.PutIfVersion(1L << 50, bytes("v"))),
          new KvCommand.Mutate(
              1,
              ID,
              bytes("k"),
              new Change.Put(bytes("v"), Optional.of(new HeadHint(900, 2, 1L << 50, 300)))),
          new KvCommand.BeginImport(List.of(STAMP, STAMP), 0),
          new KvCommand.BeginExport(STAMP, 4, 6),
          new KvCommand.Freeze(STAMP),
          new KvCommand.Piece(
              STAMP,
              ByteString.EMPTY,
              new PieceCursor(PieceCursor.Stage.END, ByteString.EMPTY, 5).encode(),
              List.of(
                  new KvCommand.MovedRow(KvCommand.MovedRow.Kind.DATA, bytes("k"), bytes("v"), 3)),
              Optional.of(new ShardState.FinalCounts(1, 2, 3, 4, 5, 0, 0, Eras.NONE))),
          pieceFrom(PieceCursor.Stage.ROWS),
          pieceFrom(PieceCursor.Stage.CHANGES),
          pieceFrom(PieceCursor.Stage.SESSIONS),
          new KvCommand.Piece(
              STAMP, ByteString.EMPTY, PieceCursor.START.encode(), List.of(), Optional.empty()),
          new KvCommand.Activate(List.of(STAMP)),
          new KvCommand.Release(STAMP, 4),
          new KvCommand.End(STAMP),
          new KvCommand.Drop(STAMP),
          new KvCommand.ExpireBefore(12),
          new KvCommand.Digest(-3, bytes("place")));

  @Test
  void everyCommandRoundTrips() {
    for (KvCommand command : COMMANDS) {
      assertThat(KvCommandCodec.decode(KvCommandCodec.encode(command))).contains(command);
    }
  }

  @Test // other commands wait when memory is short, and a frozen shard must not
  void commandsThatAFrozenShardWaitsForAreUrgent() {
    KvCommand whileItIsServed = pieceFrom(PieceCursor.Stage.ROWS);
    for (KvCommand command : COMMANDS) {
      assertThat(KvCommandCodec.isUrgent(KvCommandCodec.encode(command)))
          .as(command.toString())
          .isEqualTo(!(command instanceof KvCommand.Mutate) && !command.equals(whileItIsServed));
    }
    assertThat(KvCommandCodec.isUrgent(bytes("x"))).isFalse();
  }

  @Test
  void aSmallPutCostsFewBytes() {
    KvCommand put = new KvCommand.Mutate(7, ID, bytes("key"), new Change.Put(bytes("value")));
    assertThat(KvCommandCodec.encode(put).size()).isLessThanOrEqualTo(32);
  }

  @Test
  @Tag("slow")
  void anyBytesDecodeToACommandOrToNone() {
    SplittableRandom random = new SplittableRandom(4);
    for (int round = 0; round < 200_000; round++) {
      byte[] bytes;
      if (random.nextInt(4) == 0) {
        bytes = new byte[random.nextInt(40)];
        random.nextBytes(bytes);
      } else {
        bytes = KvCommandCodec.encode(COMMANDS.get(random.nextInt(COMMANDS.size()))).toByteArray();
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      }
      TestGroup group = TestGroup.serving(2);
      KvCommandCodec.decode(ByteString.copyFrom(bytes)).ifPresent(group::apply);
    }
  }

  @Test
  void truncatedOrLengthenedBytesAreNoCommand() {
    for (KvCommand command : COMMANDS.subList(0, 6)) {
      ByteString bytes = KvCommandCodec.encode(command);
      for (int end = 0; end < bytes.size(); end++) {
        assertThat(KvCommandCodec.decode(bytes.substring(0, end))).isEmpty();
      }
      assertThat(KvCommandCodec.decode(bytes.concat(bytes("x")))).isEmpty();
    }
  }

  @Test
  void pieceWithCorruptRowsIsRejected() {
    var request = MoveMessages.toProto((KvCommand.Piece) COMMANDS.get(10)).toBuilder();
    request.getRowsBuilder(0).setValue(bytes("w"));
    assertThat(MoveMessages.piece(request.build())).isEmpty();
  }

  private static KvCommand pieceFrom(PieceCursor.Stage stage) {
    ByteString after = stage == PieceCursor.Stage.ROWS ? bytes("k") : ByteString.EMPTY;
    return new KvCommand.Piece(
        STAMP,
        new PieceCursor(stage, after, 3).encode(),
        new PieceCursor(stage, after, 4).encode(),
        List.of(new KvCommand.MovedRow(KvCommand.MovedRow.Kind.DATA, bytes("a"), bytes("v"), 4)),
        Optional.empty());
  }
}
