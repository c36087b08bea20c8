package io.flotilla.copies.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/** A real S3 server on 127.0.0.1, with one bucket, one user who may write and one who may not. */
public final class SeaweedFs implements AutoCloseable {
  public static final String BUCKET = "backups";

  private static final Duration START = Duration.ofMinutes(3);
  private static final List<String> SERVICES = List.of("master", "volume", "filer", "s3");
  private static final String USERS =
      """
      {"identities": [
        {"name": "writer", "actions": ["Admin"],
         "credentials": [{"accessKey": "writer", "secretKey": "writer-secret"}]},
        {"name": "reader", "actions": ["Read", "List"],
         "credentials": [{"accessKey": "reader", "secretKey": "reader-secret"}]}]}
      """;

  /** Below the ephemeral ports, so that no connection takes one while the server is down. */
  private static final int FIRST_PORT = 19_000;

  private static final int RANGES = 20;
  private static final int RANGE_PORTS = 10;

  /** This JVM owns the range whose first port it listens on, and runs one server at a time. */
  private static final ServerSocket CLAIM = claim();

  private final Path program = program();
  private final Path directory;

  private Process process;

  public SeaweedFs(Path directory) throws Exception {
    this.directory = directory;
    Files.writeString(directory.resolve("users.json"), USERS);
    start();
  }

  /** The variables of a user. They keep the SDK from looking for credentials anywhere else. */
  public Map<String, String> env(String user) {
    return new TreeMap<>(
        Map.of(
            "AWS_ENDPOINT_URL",
            "http://127.0.0.1:" + port(SERVICES.indexOf("s3")),
            "AWS_ACCESS_KEY_ID",
            user,
            "AWS_SECRET_ACCESS_KEY",
            user + "-secret",
            "AWS_REGION",
            "us-east-1",
            "AWS_EC2_METADATA_DISABLED",
            "true"));
  }

  /** The keys of the multipart uploads that are neither completed nor aborted. */
  public List<String> unfinishedUploads() throws IOException {
    return new S3Bucket(BUCKET, env("writer"))
            .call("", s3 -> s3.listMultipartUploads(request -> request.bucket(BUCKET)))
            .uploads()
            .stream()
            .map(MultipartUpload::key)
            .toList();
  }

  /** Starts the server, and waits until it stores objects. */
  public void start() throws Exception {
    List<String> command = new ArrayList<>(List.of(program.toString(), "server", "-s3"));
    command.addAll(List.of("-dir=" + directory, "-ip=127.0.0.1", "-ip.bind=127.0.0.1"));
    command.addAll(
        List.of("-master.telemetry=false", "-s3.port.iceberg=0", "-s3.config=users.json"));
    command.addAll(
        List.of("-master.volumeSizeLimitMB=256", "-volume.max=32", "-volume.minFreeSpace=0"));
    command.addAll(List.of("-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock"));
    for (int i = 0; i < SERVICES.size(); i++) {
      command.add("-" + SERVICES.get(i) + ".port=" + port(i));
      command.add("-" + SERVICES.get(i) + ".port.grpc=" + port(SERVICES.size() + i));
    }
    Path log = directory.resolve("log");
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    long deadline = System.nanoTime() + START.toNanos();
    while (!stores()) {
      if (!process.isAlive() || System.nanoTime() - deadline > 0) {
        close();
        throw new AssertionError("SeaweedFS does not start:\n" + Files.readString(log));
      }
      Thread.sleep(200);
    }
  }

  /** Kills the server. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  private boolean stores() {
    Map<String, String> env = env("writer");
    env.put("AWS_MAX_ATTEMPTS", "1");
    try {
      new S3Bucket(BUCKET, env).call("", s3 -> s3.createBucket(request -> request.bucket(BUCKET)));
    } catch (IOException existsOrNotUp) {
      // The write below tells the two apart.
    }
    try {
      new Place(S3Storage.at("s3://" + BUCKET + "/probes", env), Encoding.PLAIN)
          .write("" + System.nanoTime(), new byte[1 << 12]);
      return true;
    } catch (IOException notUp) {
      return false;
    }
  }

  private static int port(int index) {
    return CLAIM.getLocalPort() + 1 + index;
  }

  private static ServerSocket claim() {
    for (int range = 0; range < RANGES; range++) {
      try {
        return new ServerSocket(
            FIRST_PORT + range * RANGE_PORTS, 1, InetAddress.getLoopbackAddress());
      } catch (IOException taken) {
        // Another JVM owns this range.
      }
    }
    throw new IllegalStateException("other tests own all ranges of ports");
  }

  private static Path program() {
    String named = System.getenv("FLOTILLA_TEST_WEED");
    if (named != null) {
      assertThat(Path.of(named)).isExecutable();
      return Path.of(named);
    }
    Optional<Path> found =
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .map(folder -> Path.of(folder, "weed"))
            .filter(Files::isExecutable)
            .findFirst();
    Assumptions.assumeTrue(
        found.isPresent(),
        "needs SeaweedFS: put weed on the PATH, or name it in FLOTILLA_TEST_WEED");
    return found.orElseThrow();
  }
}
