package io.flotilla.bench.measure;

import io.flotilla.bench.load.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** RocksDB in this process, by the project bench/measure/rocksdb. */
final class Rocks implements DiskStore {
  private final Path directory;
  private final Class<?> calls;
  private Optional<IsolatedClient> open = Optional.empty();

  Rocks(Lab lab) throws Exception {
    List<Path> classPath = Peers.build(lab, "rocksdb");
    lab.uses("RocksDB " + Peers.version(classPath.get(1).getFileName().toString()));
    directory = lab.site().directory("rocksdb");
    calls = IsolatedClient.load(classPath, "io.flotilla.rocksdb.RocksCalls");
    lab.site().own((AutoCloseable) this::stop);
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public long pid() {
    return ProcessHandle.current().pid();
  }

  @Override
  public Target client() {
    return open.orElseThrow();
  }

  @Override
  public void start() throws ReflectiveOperationException {
    open = Optional.of(new IsolatedClient(calls, directory.toString()));
  }

  @Override
  public void stop() throws IOException {
    if (open.isPresent()) {
      open.get().close();
      open = Optional.empty();
    }
  }
}
