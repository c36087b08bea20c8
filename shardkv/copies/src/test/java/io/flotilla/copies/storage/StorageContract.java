package io.flotilla.copies.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What every storage does. */
abstract class StorageContract {
  /** An empty storage of its own for each call. */
  abstract Storage fresh();

  static byte[] noise(int bytes) {
    byte[] noise = new byte[bytes];
    new Random(bytes).nextBytes(noise);
    noise[0] = '{';
    return noise;
  }

  static Place plain(Storage storage) {
    return new Place(storage, Encoding.PLAIN);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, S3Upload.PART_BYTES + 100})
  void fileAppearsWholeAndOnlyTheFirstWriterGetsItsName(int size) throws IOException {
    Storage storage = fresh();
    byte[] content = noise(size);
    try (Upload first = storage.create("file");
        Upload second = storage.create("file");
        Upload discarded = storage.create("other")) {
      first.write(content);
      second.write(new byte[size]);
      discarded.write(content);
      assertThat(storage.list()).isEmpty();

      first.finish();
      assertThatThrownBy(second::finish).isInstanceOf(FileAlreadyExistsException.class);
    }

    assertThat(storage.list()).containsExactly("file");
    assertThat(Arrays.equals(plain(storage).read("file"), content)).isTrue();
    try (InputStream end = storage.open("file", size - 10)) {
      assertThat(end.readAllBytes()).isEqualTo(Arrays.copyOfRange(content, size - 10, size));
    }
  }

  @Test
  void linkOutlivesItsSourceAndATreeIsDeletedAlone() throws IOException {
    Storage storage = fresh();
    plain(storage.child("a").child("deep")).write("empty", new byte[0]);
    plain(storage.child("a")).write("ü + 1%", noise(10));
    storage.child("ab").link(storage.child("a"), "ü + 1%");
    assertThat(storage.child("a").list()).containsExactly("deep", "ü + 1%");

    storage.child("a").deleteAll();
    storage.delete("absent");

    assertThat(storage.child("a").list()).isSubsetOf("deep");
    assertThat(storage.child("a").child("deep").list()).isEmpty();
    assertThat(plain(storage.child("ab")).read("ü + 1%")).isEqualTo(noise(10));
    assertThatThrownBy(() -> storage.open("absent")).isInstanceOf(NoSuchFileException.class);
  }
}
