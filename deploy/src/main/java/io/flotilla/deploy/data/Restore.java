package io.flotilla.deploy.data;

import com.google.common.io.CountingInputStream;
import io.flotilla.base.text.TextLines;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.shell.Progress;
import io.flotilla.deploy.shell.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes the records of a verified backup into a cluster. One thread. */
final class Restore {
  private final Importer.Write write;
  private final Path directory;
  private final Shell shell;

  /** The records of the backup replace those in the cluster. */
  Restore(FlotillaClient client, Path directory, Shell shell) {
    this.write = client::put;
    this.directory = directory;
    this.shell = shell;
  }

  void run(Checksums checksums) throws IOException {
    List<Path> files =
        checksums.files().keySet().stream()
            .filter(file -> file.endsWith(".jsonl"))
            .map(directory::resolve)
            .toList();
    long total = 1;
    for (Path file : files) {
      total += Files.size(file);
    }
    double all = total;
    Progress progress = new Progress(shell, "records");
    long records = 0;
    long bytes = 0;
    for (Path file : files) {
      long recordsBefore = records;
      long bytesBefore = bytes;
      try (CountingInputStream in = new CountingInputStream(Files.newInputStream(file))) {
        records +=
            new Importer(write, file.toString())
                .run(
                    new JsonLinesReader(TextLines.of(in)),
                    done -> progress.at(recordsBefore + done, (bytesBefore + in.getCount()) / all));
      }
      bytes += Files.size(file);
    }
    progress.end("restored", records);
  }
}
