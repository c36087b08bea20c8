package io.flotilla.shardkv.redis.port;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.List;

/**
 * The error for the removals of one key after a refused command. A removal before that command may
 * still wait for its turn. Owned by the loop.
 */
final class Veto {
  /** A connection keeps so many. All beyond that become one veto on {@link #EVERY_KEY}. */
  static final int COUNT_MAX = 16_384;

  static final long EVERY_KEY = 0;

  /** Stands for the keys that a script uses without declaring them. */
  static final long UNDECLARED = 1;

  /** Stands for different readers, and equals none of them. */
  static final String SEVERAL = "";

  final long start;
  final Reply.Failure error;
  final boolean outlastsPause;

  /** The {@linkplain Removals#reader reader} that was refused. */
  String reader;

  /** How far the input had arrived at the refusal, or when the veto closed. */
  long end;

  boolean isOpen = true;

  Veto(long start, Reply.Failure error, String reader, boolean outlastsPause) {
    this.start = start;
    this.error = error;
    this.reader = reader;
    this.outlastsPause = outlastsPause;
  }

  /** A key's fingerprint stands for it, because a key can be long. */
  static long fingerprint(ByteString key) {
    return Hashing.farmHashFingerprint64().hashBytes(key.toByteArray()).asLong();
  }

  /** The fingerprints under which a veto stops the request. */
  static List<Long> against(Command command, Request request) {
    List<Long> keys = new ArrayList<>();
    Removals.endangeredKeys(command, request).forEach(key -> keys.add(fingerprint(key)));
    if (command.has(Command.Flag.SCRIPT) && command.kind() == Command.Kind.WRITE) {
      keys.add(UNDECLARED);
    }
    if (!keys.isEmpty()) {
      keys.add(EVERY_KEY);
    }
    return keys;
  }

  static String merge(String reader, String other) {
    return reader.equals(other) ? reader : SEVERAL;
  }

  boolean covers(long position) {
    return start < position && (isOpen || position <= end);
  }
}
