package io.flotilla.copies.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStorageTest extends StorageContract {
  @TempDir Path directory;

  @Override
  Storage fresh() {
    return new DirectoryStorage(directory.resolve("new/below"));
  }

  @Test
  void onlyTheOwnerCanRead() throws IOException {
    plain(fresh()).write("file", noise(1));

    assertThat(Stream.of("new", "new/below", "new/below/file"))
        .map(name ->
            PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))))
        .containsExactly("rwx------", "rwx------", "rw-------");
  }

  @Test
  void failedReadNamesItsFile() throws IOException {
    Path unreadable = Files.createDirectory(directory.resolve("file"));

    assertThatThrownBy(() -> plain(new DirectoryStorage(directory)).read("file"))
        .hasMessageStartingWith(unreadable + ": ");
  }

  @Test
  void sweepRemovesOnlyUploadsThatAreOverADayOld() throws IOException {
    Storage storage = new DirectoryStorage(directory);
    plain(storage.child("below")).write("done", noise(1));
    try (Upload abandoned = storage.child("below").create("abandoned")) {
      try (Stream<Path> files = Files.list(directory.resolve("below"))) {
        for (Path file : files.toList()) {
          Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        }
      }
      try (Upload running = storage.child("below").create("running")) {
        storage.sweep();
        running.finish();
      }
      assertThatThrownBy(abandoned::finish).isInstanceOf(NoSuchFileException.class);
    }

    assertThat(directory.resolve("below").toFile().list()).containsOnly("done", "running");
  }
}
