package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.Report;

/**
 * Gives new versions to the changes that a forced recovery takes from log entries that were not
 * known to be committed. A later leader of the lost group may have given the same versions to other
 * values. Pure.
 *
 * @param committed the shard's counter before the first of these changes
 * @param changes how many of them there are
 * @param base a counter above every version that the lost group can have given
 */
public record Renumbering(long committed, long changes, long base) {
  /** The version that replaces {@code version}. */
  public long of(long version) {
    long change = version - committed;
    // SAFETY one-version-one-value: a lost leader may have given this version to another value
    boolean isUncommitted = change > 0 && change <= changes;
    return isUncommitted ? base + change : version;
  }

  /** The shard's counter after the recovery. */
  public long counter() {
    return base + changes;
  }

  /**
   * The value of a row of the session table, with new versions in its recorded answers. A
   * reservation is marked as recovered.
   */
  public ByteString ofSessionTable(ByteString key, ByteString value) {
    boolean isSession = key.size() == Limits.SESSION_KEY_BYTES && key.byteAt(0) >= 0;
    return isSession
        ? SessionRow.decode(value).map(row -> row.renumbered(this).encode()).orElse(value)
        : ReservationRows.recovered(key, value);
  }

  Answer of(Answer answer) {
    return new Answer(
        answer.kind(),
        answer.hasVersion() ? of(answer.version()) : answer.version(),
        answer.reports().stream().map(each -> new Report(of(each.version()), each.sum())).toList());
  }
}
