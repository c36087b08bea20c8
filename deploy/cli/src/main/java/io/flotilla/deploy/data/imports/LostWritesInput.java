package io.flotilla.deploy.data.imports;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.Printable;
import io.flotilla.base.text.TextLines;
import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.ClusterClock;
import io.flotilla.copies.line.BadRecord;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.line.LostLine;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A file of lost writes, with one write for each key: the last state that it has, and the state
 * that it had before the first. Pages are only checked, and not kept.
 */
record LostWritesInput(Optional<LostLine.Header> header, List<LostLine.Write> writes) {
  /**
   * Reads the rest of a file; empty if it has other records.
   *
   * @param first its first line, which has been taken from {@code lines}
   * @param isDeclared whether it has lost writes even without a header
   * @param pages gets the pages of collections
   */
  static Optional<LostWritesInput> read(
      Optional<String> first,
      TextLines lines,
      boolean isDeclared,
      ClusterClock clock,
      JsonLine.Sink pages)
      throws IOException {
    try {
      Optional<LostLine.Header> header = LostLine.readHeader(first.orElse(""));
      if (header.isEmpty() && !isDeclared) {
        return Optional.empty();
      }
      Map<ByteString, LostLine.Write> byKey = new LinkedHashMap<>();
      ImportedCollections collections = new ImportedCollections();
      Optional<String> line = header.isPresent() ? lines.nextNonBlank() : first;
      for (; line.isPresent(); line = lines.nextNonBlank()) {
        LostLine.Write write = LostLine.readWrite(line.get());
        JsonLine.Change change = write.change();
        ImportRecord record = ImportRecord.of(change);
        record.check();
        record.refuseSeconds(lines.line());
        collections.add(clock.resolved(change), lines.line());
        if (PageKey.is(change.key())) {
          pages.write(change);
        } else {
          byKey.merge(change.key(), write, LostWritesInput::merged);
        }
      }
      collections.requirePages();
      return Optional.of(new LostWritesInput(header, List.copyOf(byKey.values())));
    } catch (BadRecord bad) {
      throw bad.at(lines.line());
    }
  }

  /** Names the fault of a first line that is neither a header nor a write, such as a comment. */
  static void requireWrite(String first, long line) throws IOException {
    try {
      LostLine.readWrite(first);
    } catch (BadRecord bad) {
      throw bad.at(line);
    }
  }

  private static LostLine.Write merged(LostLine.Write earlier, LostLine.Write later) {
    return new LostLine.Write(
        later.change(), later.time(), earlier.expect(), later.isConflict(), later.mayBeOlder());
  }

  /** The same values for keys that begin with {@code prefix}, and are expected to be absent. */
  LostWritesInput beside(ByteString prefix, ClusterClock clock) {
    Optional<LostLine.State> absent = Optional.of(new LostLine.State(Optional.empty()));
    return new LostWritesInput(
        header,
        writes.stream()
            .filter(write -> clock.isAlive(write.change()))
            .map(write ->
                new LostLine.Write(
                    moved(write.change(), prefix), write.time(), absent, false, false))
            .toList());
  }

  /** Puts {@code prefix} before the key. A page follows its head. */
  static JsonLine.Change moved(JsonLine.Change change, ByteString prefix) {
    return change.at(
        PageKey.parse(change.key())
            .map(page -> new PageKey(prefix.concat(page.head()), page.id(), page.number()).bytes())
            .orElseGet(() -> prefix.concat(change.key())));
  }

  /** Ends the command if the file is about clusters whose data this one does not continue. */
  void requireLineageOf(FlotillaClient client) {
    if (header.isEmpty()) {
      return;
    }
    String id = Await.end(client.admin().clusterId());
    String successor = header.get().successor();
    if (!id.equals(successor)
        && !Await.end(client.reservations().role())
            .getLineage()
            .getPredecessorsList()
            .contains(successor)) {
      throw CommandFailure.usage(
          "the lost writes are for the cluster %s, which this cluster, %s, has not replaced; to replay them here anyway, remove the first line and give --lost-writes",
          Printable.of(successor), id);
    }
  }

  /** Says where the writes come from. */
  String origin() {
    return header
        .map(known ->
            Printable.of(
                "writes of the cluster "
                    + known.cluster()
                    + " after "
                    + known.since()
                    + ", which its successor "
                    + known.successor()
                    + " lacked"))
        .orElse("lost writes without a first line; a key without 'expect' counts as a conflict");
  }
}
