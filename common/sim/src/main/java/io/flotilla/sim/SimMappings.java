package io.flotilla.sim;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The buffers that a process has mapped. A buffer cannot be subclassed, so its reads are made to
 * fail by a limit of zero.
 */
final class SimMappings {
  private final Simulation simulation;
  private final List<Mapping> mappings = new ArrayList<>();
  private DiskOutage outage = DiskOutage.NONE;

  /** The reference is weak to save memory. Nobody can see what happens to a collected buffer. */
  private record Mapping(String path, WeakReference<ByteBuffer> bytes) {}

  SimMappings(Simulation simulation) {
    this.simulation = simulation;
  }

  /** A new mapping fails only after this task, because slicing a real one reads nothing. */
  ByteBuffer add(String path, ByteBuffer bytes) {
    Mapping mapping = new Mapping(path, new WeakReference<>(bytes));
    mappings.add(mapping);
    if (outage.covers(DiskCall.MAPPED_READ, path)) {
      simulation.at(0, "mapping fails", () -> limit(mapping));
    }
    return bytes;
  }

  void outage(DiskOutage changed) {
    outage = changed;
    mappings.forEach(this::limit);
  }

  /** The process has died. */
  void clear() {
    mappings.clear();
  }

  private void limit(Mapping mapping) {
    boolean fails = outage.covers(DiskCall.MAPPED_READ, mapping.path());
    Optional.ofNullable(mapping.bytes().get())
        .ifPresent(bytes -> bytes.limit(fails ? 0 : bytes.capacity()));
  }
}
