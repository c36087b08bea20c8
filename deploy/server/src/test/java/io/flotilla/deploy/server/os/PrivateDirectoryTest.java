package io.flotilla.deploy.server.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
    Files.delete(dir);
    Files.delete(parent);
  }

  @Test
  void itIsClosedToOthersButNotToItsGroup() throws IOException {
    Files.setAttribute(dir, "unix:mode", 0b010_111_111_101);

    assertThat(PrivateDirectory.protect(dir)).isEmpty();
    assertThat((int) Files.getAttribute(dir, "unix:mode") & 0xFFF).isEqualTo(0b010_111_111_000);
  }

  @Test
  void aDirectoryForAllStaysOpenWithAWarningUnlessItsParentIsClosed() throws IOException {
    Files.setAttribute(dir, "unix:mode", 0b001_111_111_111);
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
