package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.flotilla.base.check.Check;
import io.flotilla.raft.GroupId;
import io.flotilla.shardkv.rules.state.Eras;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.ShardState.Carried;
import io.flotilla.shardkv.rules.state.ShardState.Changes;
import io.flotilla.shardkv.rules.state.ShardState.Forward;
import io.flotilla.shardkv.rules.state.ShardState.Tally;
import io.flotilla.shardkv.rules.state.ShardState.Transit;
import io.flotilla.shardkv.rules.state.ShardTime;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Encodes the state that a checkpoint holds besides rows. Every field is needed for safety: without
 * the fence an aborted move could begin, without the cursor rows would be duplicated, and without
 * the watermark an expired session could run.
 *
 * <p>Format: version byte, gid, incarnation, chain, expireBefore, number of shards, then each
 * shard's number and state in the order of the record's fields. The times of the shards that have
 * used expiry, the eras and the counts of lock keys follow, each after a tag. The manifest's
 * checksum covers these bytes, so a parse error is a bug and not corruption.
 */
public final class CheckpointMeta {
  private static final byte VERSION = 2;
  private static final byte TIME_TAG = 1;
  private static final byte PROVISIONAL_TIME_TAG = 2;
  private static final byte GROUP_ERA_TAG = 3;
  private static final byte SHARD_ERAS_TAG = 4;
  private static final byte LOCK_KEYS_TAG = 5;

  private CheckpointMeta() {}

  public static ByteString encode(ShardStates states, long chain) {
    ByteString.Output bytes = ByteString.newOutput();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeRawByte(VERSION);
      out.writeUInt32NoTag(states.group().gid());
      out.writeUInt64NoTag(states.group().incarnation());
      out.writeFixed64NoTag(chain);
      out.writeUInt64NoTag(states.expireBefore());
      int known = 0;
      for (int shard = 0; shard < states.bound(); shard++) {
        known += states.get(shard).equals(ShardState.UNKNOWN) ? 0 : 1;
      }
      out.writeUInt32NoTag(known);
      for (int shard = 0; shard < states.bound(); shard++) {
        if (!states.get(shard).equals(ShardState.UNKNOWN)) {
          out.writeUInt32NoTag(shard);
          write(out, states.get(shard));
        }
      }
      // SAFETY time-is-checkpointed: a restarted replica must reap the same rows as the others
      writeTimes(out, states);
      // SAFETY eras-are-checkpointed: a restart would make every token one of another history
      writeEras(out, states);
      writeLockKeys(out, states);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("a buffer in memory failed", e);
    }
    return bytes.toByteString();
  }

  /** Loads {@code meta} into {@code states}, which must be empty. Returns the chain. */
  public static long decode(ByteString meta, ShardStates states) {
    if (meta.isEmpty()) {
      return 0;
    }
    CodedInputStream in = meta.newCodedInput();
    try {
      int version = in.readRawByte();
      Check.that(version == VERSION, "checkpoint of group state has version %d", version);
      GroupId group = new GroupId(in.readUInt32(), in.readUInt64());
      Check.that(group.equals(states.group()), "checkpoint is of group %s", group);
      long chain = in.readFixed64();
      states.raiseExpireBefore(in.readUInt64());
      for (int left = in.readUInt32(); left > 0; left--) {
        int shard = in.readUInt32();
        states.set(shard, read(in));
      }
      while (!in.isAtEnd()) {
        readTagged(in, states);
      }
      return chain;
    } catch (IOException e) {
      throw new AssertionError("checkpoint of group state can't be read", e);
    }
  }

  private static void readTagged(CodedInputStream in, ShardStates states) throws IOException {
    byte tag = in.readRawByte();
    switch (tag) {
      case TIME_TAG, PROVISIONAL_TIME_TAG ->
          states.setTime(
              in.readUInt32(),
              new ShardTime(
                  in.readUInt64(),
                  in.readUInt64(),
                  in.readUInt64(),
                  tag == TIME_TAG ? 0 : in.readUInt64()));
      case GROUP_ERA_TAG -> states.beginEra(in.readSFixed32());
      case SHARD_ERAS_TAG -> {
        int shard = in.readUInt32();
        Eras eras = Eras.decode(in.readBytes());
        states.set(shard, states.get(shard).with(states.get(shard).tally().with(eras)));
      }
      case LOCK_KEYS_TAG -> {
        int shard = in.readUInt32();
        ShardState state = states.get(shard);
        states.set(shard, state.with(state.tally().withLockKeys(in.readUInt64())));
      }
      default -> throw new AssertionError("checkpoint of group state has a tail");
    }
  }

  private static void writeEras(CodedOutputStream out, ShardStates states) throws IOException {
    if (states.era() != 0) {
      out.writeRawByte(GROUP_ERA_TAG);
      out.writeSFixed32NoTag(states.era());
    }
    for (int shard = 0; shard < states.bound(); shard++) {
      Eras eras = states.get(shard).tally().eras();
      if (!eras.equals(Eras.NONE)) {
        out.writeRawByte(SHARD_ERAS_TAG);
        out.writeUInt32NoTag(shard);
        out.writeBytesNoTag(eras.encode());
      }
    }
  }

  private static void writeLockKeys(CodedOutputStream out, ShardStates states) throws IOException {
    for (int shard = 0; shard < states.bound(); shard++) {
      long lockKeys = states.get(shard).tally().lockKeys();
      if (lockKeys != Tally.UNCOUNTED) {
        out.writeRawByte(LOCK_KEYS_TAG);
        out.writeUInt32NoTag(shard);
        out.writeUInt64NoTag(lockKeys);
      }
    }
  }

  private static void writeTimes(CodedOutputStream out, ShardStates states) throws IOException {
    for (int shard = 0; shard < states.bound(); shard++) {
      ShardTime time = states.time(shard);
      if (!time.equals(ShardTime.UNUSED)) {
        boolean isProvisional = time.provisionalUntil() != 0;
        out.writeRawByte(isProvisional ? PROVISIONAL_TIME_TAG : TIME_TAG);
        out.writeUInt32NoTag(shard);
        out.writeUInt64NoTag(time.now());
        out.writeUInt64NoTag(time.nextDue());
        out.writeUInt64NoTag(time.lastLease());
        if (isProvisional) {
          out.writeUInt64NoTag(time.provisionalUntil());
        }
      }
    }
  }

  private static void write(CodedOutputStream out, ShardState state) throws IOException {
    out.writeUInt32NoTag(state.phase().code());
    out.writeUInt64NoTag(state.fence());
    out.writeUInt64NoTag(state.epoch());
    out.writeUInt64NoTag(state.rowEpoch());
    Transit transit = state.transit();
    out.writeUInt64NoTag(transit.move());
    out.writeUInt64NoTag(transit.epoch());
    out.writeUInt32NoTag(transit.peer());
    out.writeUInt64NoTag(transit.peerIncarnation());
    out.writeStringNoTag(transit.reason());
    out.writeUInt64NoTag(transit.changes().trimmed());
    out.writeUInt64NoTag(transit.changes().bytes());
    out.writeBytesNoTag(transit.carried().cursor());
    out.writeUInt64NoTag(transit.carried().bytes());
    out.writeUInt32NoTag(transit.carried().rounds());
    Tally tally = state.tally();
    out.writeUInt64NoTag(tally.counter());
    out.writeUInt64NoTag(tally.expireBefore());
    out.writeUInt64NoTag(tally.rows());
    out.writeUInt64NoTag(tally.bytes());
    out.writeUInt64NoTag(tally.sessions());
    out.writeUInt32NoTag(state.forward().gid());
    out.writeUInt64NoTag(state.forward().epoch());
  }

  private static ShardState read(CodedInputStream in) throws IOException {
    Phase phase = Phase.ofCode(in.readUInt32());
    long fence = in.readUInt64();
    long epoch = in.readUInt64();
    long rowEpoch = in.readUInt64();
    Transit transit =
        new Transit(
            in.readUInt64(),
            in.readUInt64(),
            in.readUInt32(),
            in.readUInt64(),
            in.readString(),
            new Changes(in.readUInt64(), in.readUInt64()),
            new Carried(in.readBytes(), in.readUInt64(), in.readUInt32()));
    Tally tally =
        new Tally(
            in.readUInt64(), in.readUInt64(), in.readUInt64(), in.readUInt64(), in.readUInt64());
    Forward forward = new Forward(in.readUInt32(), in.readUInt64());
    return new ShardState(phase, fence, epoch, rowEpoch, transit, tally, forward);
  }
}
