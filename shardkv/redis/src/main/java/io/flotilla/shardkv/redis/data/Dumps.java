package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;

/** DUMP and RESTORE, with which the MIGRATE of a Redis moves strings in. Pure. */
final class Dumps {
  /** The work for a byte's checksum and copies. */
  private static final long BYTE_WORK = 4;

  private Dumps() {}

  static Reply dump(Request request, Rows rows) {
    rows.charge(BYTE_WORK * rows.valueOrEmpty(request.word(1)).size());
    return Strings.bulk(rows.value(request.word(1)).map(DumpFormat::encode));
  }

  static Reply restore(Request request, Rows rows) {
    boolean replaces = false;
    Deadline.Form form = Deadline.Form.PX;
    for (int i = 4; i < request.size(); i++) {
      switch (request.keyword(i)) {
        case "replace" -> replaces = true;
        case "absttl" -> form = Deadline.Form.PXAT;
        // These guide eviction, and no key is ever evicted.
        case "idletime", "freq" -> Counters.integer(SetCommand.argument(request, ++i));
        default -> throw CommandError.syntax();
      }
    }
    if (!replaces && rows.has(request.word(1))) {
      return new Reply.Failure("BUSYKEY Target key name already exists.");
    }
    long time = Counters.integer(request.word(2));
    if (time < 0) {
      throw new CommandError("Invalid TTL value, must be >= 0");
    }
    ByteString value = DumpFormat.decode(request.word(3), bytes -> rows.charge(BYTE_WORK * bytes));
    rows.put(request.word(1), value, time == 0 ? Deadline.NEVER : form.read(time, "restore"));
    return Reply.OK;
  }
}
