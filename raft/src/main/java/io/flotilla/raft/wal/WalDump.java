package io.flotilla.raft.wal;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists and verifies a log without changing it.
 *
 * <p>For tools, while no node has the log open. Blocks; memory is bounded by the longest batch.
 */
public final class WalDump {
  private WalDump() {}

  /**
   * A batch on disk.
   *
   * @param file its file, relative to the node's directory
   * @param offset position in the file
   * @param first equals {@code number}, unless the batch replaces several damaged ones
   * @param number consecutive unless batches are missing
   * @param bytes its length on disk
   * @param syncedThrough its sync watermark
   * @param readable false if only its header is intact; then no records are given
   * @param records its records, in order
   */
  public record Batch(
      String file,
      long offset,
      long first,
      long number,
      int bytes,
      long syncedThrough,
      boolean readable,
      List<Item> records) {}

  /**
   * A record on disk.
   *
   * @param number the record's number within its group
   * @param isCarried whether it copies live entries of an older segment, which truncates nothing
   * @param record its content
   */
  public record Item(long number, boolean isCarried, WalRecord record) {}

  /**
   * Gives every batch of the log in {@code directory} to {@code found}, in order.
   *
   * @throws WalDamage if a file belongs to another store or is of another format
   */
  public static void read(Disk disk, String directory, long storeId, Consumer<Batch> found)
      throws DiskException, WalDamage {
    SegmentFiles files = new SegmentFiles(disk, directory);
    SegmentScan scan = new SegmentScan();
    for (long id : files.ids()) {
      String path = files.path(id);
      try (DiskFile file = disk.open(path)) {
        scan.run(file, new SegmentScan.Expected(path, id, storeId), new Lister(path, found));
      }
    }
  }

  /**
   * Checks the log in {@code directory} as a start would.
   *
   * @return the torn, unacknowledged tail that a start would drop
   * @throws WalDamage if acknowledged data is damaged or missing
   */
  public static Optional<WalRecovery.TornTail> judge(Disk disk, String directory, long storeId)
      throws DiskException, WalDamage {
    WalLocation location = new WalLocation(disk, directory, storeId, List::of);
    return new WalRecovery(location, WalConfig.DEFAULT).judge();
  }

  private record Lister(String file, Consumer<Batch> found) implements SegmentScan.Visitor {
    @Override
    public void batch(BatchHeader header, ByteBuffer buffer, int at) {
      List<Item> items = new ArrayList<>(header.records());
      int next = at + header.bytes();
      int end = at + header.length();
      for (int i = 0; i < header.records(); i++) {
        Optional<RecordCodec.View> view = RecordCodec.view(buffer, next, end);
        if (view.isEmpty()) {
          break;
        }
        boolean isCarried = view.get().kind() == RecordKind.CARRIED;
        WalRecord record = RecordCodec.record(buffer, view.get());
        items.add(new Item(view.get().number(), isCarried, record));
        next += view.get().bytes();
      }
      accept(header, items.size() == header.records(), items);
    }

    @Override
    public void broken(BatchHeader header) {
      accept(header, false, List.of());
    }

    private void accept(BatchHeader header, boolean readable, List<Item> items) {
      found.accept(
          new Batch(
              file,
              header.offset(),
              header.first(),
              header.number(),
              header.length(),
              header.watermarks().syncedThrough(),
              readable,
              List.copyOf(items)));
    }
  }
}
