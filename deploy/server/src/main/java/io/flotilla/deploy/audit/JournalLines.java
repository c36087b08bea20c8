package io.flotilla.deploy.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.flotilla.base.text.Printable;
import io.flotilla.deploy.events.Event;
import io.flotilla.deploy.events.EventLog;
import io.flotilla.shardkv.journal.JournalEntry;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives a drastic operation its event and its audit line. Both have the time at which it began,
 * because people take that time for a restore.
 */
public record JournalLines(EventLog events, AuditLog audit) implements Consumer<JournalEntry> {
  @Override
  public void accept(JournalEntry entry) {
    String range = entry.range(JournalLines::text);
    String unit = entry.keys().orElse(0) == 1 ? " key" : " keys";
    String count = entry.count().isEmpty() ? "" : entry.count() + unit;
    String head =
        entry.action()
            + (entry.user().isEmpty() ? "" : " by " + Printable.of(entry.user()))
            + " at "
            + Event.timestamp(entry.began());
    events.drastic(
        entry.began(),
        Stream.of(head, count, Printable.of(range))
            .filter(words -> !words.isEmpty())
            .collect(Collectors.joining(", ")));
    audit.record(
        entry.began(),
        () -> new AuditEntry(entry.user(), "", entry.action(), range, AuditEntry.OK, count));
  }

  private static String text(ByteString key) {
    return key.isValidUtf8() ? key.toStringUtf8() : TextFormat.escapeBytes(key);
  }
}
