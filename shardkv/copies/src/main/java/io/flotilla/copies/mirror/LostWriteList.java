package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.PageKey;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.line.LostLine;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One list of lost writes. Without the permission to undo them, it stops the mirror instead. */
final class LostWriteList {
  private final MirrorContext context;
  private final LostLine.Header header;

  private final String spent;
  private final String advice;

  /** The last id of each listed collection that has pages. */
  private final Map<ByteString, Long> ids = new TreeMap<>(KeyOrder.UNSIGNED);

  private long writes;

  /**
   * Saves nothing yet.
   *
   * @param spent the name of a permission that does not count
   * @param advice begins the refusal
   */
  LostWriteList(MirrorContext context, LostLine.Header header, String spent, String advice) {

    this.context = context;
    this.header = header;

    this.spent = spent;
    this.advice = advice;
  }

  void add(Stream<LostLine.Write> lines) {
    List<LostLine.Write> lost =
        lines.filter(line -> !ClusterConnection.isHousekeeping(line.change().key())).toList();
    if (lost.isEmpty()) {
      return;
    }
    LostWriteSink place = permission();
    if (writes == 0) {
      place.begin(header);
    }
    for (LostLine.Write line : lost) {
      place.add(line);
      ids.remove(line.change().key());
      if (line.change().pagesId() != 0) {
        // The copy lets go of the message that holds the values.
        ids.put(ByteString.copyFrom(line.change().key().toByteArray()), line.change().pagesId());
      }
    }
    writes += lost.size();
  }

  /**
   * Saves the list. The interval that undoes its writes also records that the permission is spent.
   */
  void finish(StandbyWriter standby) {
    if (writes > 0) {
      ids.forEach((key, id) -> addPages(new PageKey(key, id, 0).prefix()));
      permission().finish(writes);
      standby.assume(standby.state().toBuilder().setUndoneWith(permission().name()).build());
    }
  }

  /** A replay needs all pages. The cluster has them until the writes are undone. */
  private void addPages(ByteString prefix) {
    ScanRequest.Builder scan =
        ScanRequest.newBuilder()
            .setPrefix(prefix)
            .setWithPages(true)
            .setLimit(KeyLimits.SCAN_ROWS_MAX);
    ScanResponse found;
    do {
      found = context.target().await(context.standby().scan(scan.build()));
      for (KeyValue row : found.getRowsList()) {
        permission()
            .add(
                new LostLine.Write(
                    JsonLine.Change.of(row), Optional.empty(), Optional.empty(), false, false));
        scan.setAfter(row.getKey());
      }
    } while (found.getMore());
  }

  private LostWriteSink permission() {
    LostWriteSink place =
        context
            .lostWrites()
            .orElseThrow(() ->
                new StandbyRefusal(
                    "%s run flotilla mirror with --lost-writes FILE, which saves and undoes them",
                    advice));
    // SAFETY one-way-back-for-each-permission: a forgotten option would empty the only good copy
    if (place.name().equals(spent)) {
      throw new StandbyRefusal(
          "%s run flotilla mirror with --lost-writes and a new FILE, which saves and undoes them; %s was given before this happened",
          advice, spent);
    }
    return place;
  }
}
