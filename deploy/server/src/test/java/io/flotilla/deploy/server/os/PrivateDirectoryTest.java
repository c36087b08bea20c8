package io.flotilla.deploy.server.os;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Other users of the host cannot read a data directory, or the operator is told. */
@EnabledOnOs(OS.LINUX)
final class PrivateDirectoryTest {
  private Path parent;
  private Path dir;

  /** The JVM's temporary directory may have a private parent, which would hide every warning. */
  @BeforeEach
  void createOpenDirectory() throws IOException {
    parent = permit(Files.createTempDirectory(Path.of("/tmp"), "flotilla-"), "rwxr-xr-x");
    dir = permit(Files.createDirectory(parent.resolve("data")), "rwxr-xr-x");
  }

  @AfterEach
  void delete() throws IOException {
    MoreFiles.deleteRecursively(parent);
  }

  @Test
  void itIsClosedToOthersButNotToItsGroup() throws IOException {
    Files.setAttribute(dir, "unix:mode", 0b010_111_111_101);

    assertThat(PrivateDirectory.protect(dir)).isEmpty();
    assertThat((int) Files.getAttribute(dir, "unix:mode") & 0xFFF).isEqualTo(0b010_111_111_000);
  }

  @Test
  void aDirectoryForAllStaysOpenAndOnlyTheNodesEntriesAreClosed() throws IOException {
    Files.setAttribute(dir, "unix:mode", 0b001_111_111_111);
    Path log = permit(Files.createDirectory(dir.resolve("wal")), "rwxr-xr-x");
    Path users = permit(Files.createFile(dir.resolve("users")), "rw-r--r--");
    Path foreign = permit(Files.createFile(dir.resolve("notes")), "rw-r--r--");

    assertThat(PrivateDirectory.protect(dir)).isEmpty();
    assertThat(Stream.of(dir, log, users, foreign))
        .map(path -> PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .containsExactly("rwxrwxrwx", "rwxr-x---", "rw-r-----", "rw-r--r--");
  }

  @Test
  void dataThatStaysOpenGetsAWarningUnlessAParentIsClosed() throws IOException {
    Files.setAttribute(dir, "unix:mode", 0b001_111_111_111);
    Files.setAttribute(Files.createDirectory(dir.resolve("logs")), "unix:mode", 0b001_111_111_111);
    assertThat(PrivateDirectory.protect(dir).orElseThrow()).contains(dir.toString(), "chmod o-rwx");
    assertThat(permissions()).isEqualTo("rwxrwxrwx");

    permit(parent, "rwxr-x---");
    assertThat(PrivateDirectory.protect(dir)).isEmpty();
  }

  @Test
  void aModeThatCannotBeChangedIsNoFailure() {
    assertThat(PrivateDirectory.protect(dir.resolve("missing"))).isEmpty();
  }

  private String permissions() throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(dir));
  }

  private static Path permit(Path path, String permissions) throws IOException {
    return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
  }
}
