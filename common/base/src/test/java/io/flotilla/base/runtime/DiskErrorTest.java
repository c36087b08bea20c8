package io.flotilla.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only the disk's own error is evidence against a file. The words are those of strerror. */
final class DiskErrorTest {
  @ParameterizedTest
  @CsvSource({
    "Input/output error, true",
    "/data/f: Structure needs cleaning, true",
    "Operation not permitted, false",
    "Cannot allocate memory, false",
    "/data/f: Too many open files, false",
    "Stale file handle, false",
    ", false"
  })
  void aFailedReadIsClassifiedByItsMessage(String message, boolean isOfTheDisk) {
    DiskException failure = FileDisk.unreadableOrBroken("read", "f", new IOException(message));

    assertThat(failure instanceof DiskException.Unreadable).isEqualTo(isOfTheDisk);
  }
}
