package io.flotilla.copies.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class S3StorageTest extends StorageContract {
  private static SeaweedFs server;
  private static int paths;

  @TempDir static Path directory;

  /** A skip in BeforeAll would not show its reason. */
  @BeforeEach
  void start() throws Exception {
    if (server == null) {
      server = new SeaweedFs(directory);
    }
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  Storage fresh() {
    return S3Storage.at("s3://" + SeaweedFs.BUCKET + "/test/" + paths++, server.env("writer"));
  }

  @Test
  void listingHasAllPages() throws IOException {
    Storage storage = fresh();
    List<String> names = IntStream.range(1000, 2050).mapToObj(Integer::toString).toList();
    for (String name : names) {
      plain(storage).write(name, new byte[0]);
    }

    assertThat(storage.list()).isEqualTo(names);
  }

  @Test
  void refusalIsOneLineThatNamesItsCause() {
    assertRefused("s3://" + SeaweedFs.BUCKET + "/x", server.env("reader"), "AccessDenied");
    assertRefused("s3://" + SeaweedFs.BUCKET + "/x", server.env("nobody"), "InvalidAccessKeyId");
    assertThatThrownBy(() -> S3Storage.at("s3://absent/x", server.env("writer")).open("file"))
        .hasMessageContaining("NoSuchBucket");
  }

  private static void assertRefused(String url, Map<String, String> env, String code) {
    assertThatThrownBy(() -> plain(S3Storage.at(url, env)).write("file", noise(10)))
        .isInstanceOfSatisfying(
            StoreFailure.class,
            failure -> {
              assertThat(failure.mayPass()).isFalse();
              assertThat(failure.getMessage()).hasLineCount(1).contains(url + "/file", code);
            });
  }

  @Test
  void killedWriterLeavesNoFileAndItsPartsAreRemoved() throws Exception {
    Storage storage = fresh();
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Writer.class.getName(),
            storage.toString());
    builder.environment().putAll(server.env("writer"));
    Process writer = builder.redirectErrorStream(true).start();
    try {
      assertThat(writer.inputReader(StandardCharsets.UTF_8).lines().anyMatch("sent"::equals))
          .isTrue();
    } finally {
      writer.destroyForcibly().waitFor();
    }
    assertThat(storage.list()).isEmpty();

    storage.sweep();
    assertThat(server.unfinishedUploads()).as("a young upload may still run").hasSize(1);
    storage.deleteAll();
    assertThat(server.unfinishedUploads()).isEmpty();
  }

  /** Sends one part, and waits to be killed. */
  static final class Writer {
    public static void main(String[] arguments) throws IOException {

      S3Storage.at(arguments[0], System.getenv())
          .create("file")
          .write(noise(S3Upload.PART_BYTES + 1));
      System.out.println("sent");
      System.in.read();
    }
  }

  @Test
  void uploadAndDownloadOutliveAKilledServer() throws Exception {
    Map<String, String> patient = server.env("writer");
    patient.put("AWS_MAX_ATTEMPTS", "40");
    Map<String, String> hasty = server.env("writer");
    hasty.put("AWS_MAX_ATTEMPTS", "1");
    String url = fresh().toString();
    Storage storage = S3Storage.at(url, patient);
    byte[] content = noise(3 * S3Upload.PART_BYTES);
    plain(storage).write("old", content);

    try (InputStream download = storage.open("old");
        Upload upload = storage.create("new");
        Upload failing = S3Storage.at(url, hasty).create("never")) {
      download.skipNBytes(10);
      upload.write(content, 0, S3Upload.PART_BYTES + 1);
      failing.write(content, 0, 10);
      server.close();
      assertThatThrownBy(failing::finish)
          .isInstanceOfSatisfying(
              StoreFailure.class, failure -> assertThat(failure.mayPass()).isTrue())
          .hasMessageContaining("no answer from http://127.0.0.1");

      FutureTask<Boolean> restart =
          new FutureTask<>(() -> {
            server.start();
            return true;
          });
      new Thread(restart).start();
      try {
        upload.write(content, S3Upload.PART_BYTES + 1, 2 * S3Upload.PART_BYTES - 1);
      } finally {
        restart.get();
      }
      upload.finish();
      assertThat(
              Arrays.equals(
                  download.readAllBytes(), Arrays.copyOfRange(content, 10, content.length)))
          .isTrue();
    }

    assertThat(storage.list()).containsExactly("new", "old");
    assertThat(Arrays.equals(plain(storage).read("new"), content)).isTrue();
  }
}
