package io.flotilla.deploy.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.tls.Tls;
import io.flotilla.deploy.certs.CertificateDirectory;
import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.cli.Flotilla;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.playground.Ports;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/**
 * A real server process with TLS and the nodes 1 and 1001, whose file a test edits. The users are
 * admin, ada, who may read, and bob, who has a password.
 */
final class ReloadedServer {
  private static final String HOST = "127.0.0.1";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Path dir;
  private final Path certs;
  private final int base = Ports.base(2);
  private final Process process;
  private final GrpcRpc rpc;

  ReloadedServer(Path dir) throws IOException {
    this.dir = dir;
    this.certs = dir.resolve("certs");
    CertificateDirectory authority = new CertificateDirectory(certs, Duration.ofDays(90));
    authority.createAuthority();
    authority.issueNode(1, List.of(HOST));
    authority.issueNode(1001, List.of(HOST));
    authority.issueUser("admin");
    authority.issueUser("ada");
    rpc = new GrpcRpc(RpcLimits.DEFAULT, tlsOf("admin"));
    ProcessBuilder server =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx600m",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Flotilla.class.getName(),
            "server",
            "--until-end-of-input",
            "--config=" + write(Map.of()));
    server.environment().put("RELOAD_SOCKET", socket().toString());
    process = server.redirectErrorStream(true).redirectOutput(dir.resolve("out").toFile()).start();
  }

  void initialize() throws Exception {
    await("the socket", () -> Files.exists(socket()) || !process.isAlive());
    assertThat(process.isAlive()).as(Files.readString(dir.resolve("out"))).isTrue();
    run("admin", "init --replicas 1 --shards 4 --controllers 1=" + address(1)).succeeded();
    Path password = Files.writeString(dir.resolve("password"), "a long enough password");
    Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
    run("admin", "ctl user add ada").succeeded();
    run("admin", "ctl user grant ada read k").succeeded();
    run("admin", "ctl user add bob --new-password-file " + password).succeeded();
    await("node 1001", () -> run("admin", "ctl settings").out().contains("1,1001"));
  }

  /** Writes the file of the start, with these settings added or replaced. */
  Path write(Map<String, String> changes) throws IOException {
    Map<String, Object> settings = new TreeMap<>();
    settings.put("node.id", 1);
    settings.put("node.count", 2);
    settings.put("node.dir", dir.resolve("data"));
    settings.put("listen.client", address(1));
    settings.put("listen.admin", address(101));
    settings.put("listen.peer", address(201));
    settings.put("listen.redis", address(301));
    settings.put("tls.ca", certs.resolve("ca.crt"));
    settings.put("tls.cert", certs.resolve("node{id}.crt"));
    settings.put("tls.key", certs.resolve("node{id}.key"));
    settings.put("log.level", "warn");
    settings.put("log.slow-operation", "1h");
    settings.put("limits.password-delay", "0s");
    settings.putAll(changes);
    StringBuilder text = new StringBuilder();
    settings.forEach((key, value) -> text.append(key + ": '" + value + "'\n"));
    return Files.writeString(dir.resolve("node.yaml"), text);
  }

  CommandResult run(String user, String command) {
    return CommandResult.run(
        Map.of(
            "FLOTILLA_ENDPOINTS", address(1),
            "FLOTILLA_CA", certs.resolve("ca.crt").toString(),
            "FLOTILLA_CERT", certs.resolve(user + ".crt").toString(),
            "FLOTILLA_KEY", certs.resolve(user + ".key").toString()),
        new byte[0],
        (command + " --timeout 120s").split(" "));
  }

  /** Reloads as {@code systemctl reload} does. */
  CommandResult reloadLocally() {
    return CommandResult.run("config", "reload", socket().toString());
  }

  /** A log of node 1; empty if it does not exist yet. */
  String log(String name) throws IOException {
    Path file = dir.resolve("data/logs").resolve(name);
    return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
  }

  /** A file that node 1001 gives to a support bundle. */
  String bundled(String name) {
    return new MonitorClient(rpc, PATIENCE)
        .file(address(2), name)
        .join()
        .orElseThrow()
        .toStringUtf8();
  }

  /** A connection to the client port of node 1 that has sent nothing. */
  Socket connect() throws IOException {
    return new Socket(HOST, base + 1);
  }

  /** A connection to the Redis-compatible API of node 1, with the certificate of a user. */
  Socket redisAs(String user) throws IOException {
    return tlsOf(user).httpsContext().getSocketFactory().createSocket(HOST, base + 301);
  }

  /** The same without a certificate. */
  Socket redis() throws IOException {
    return Tls.forClient(certs.resolve("ca.crt"))
        .httpsContext()
        .getSocketFactory()
        .createSocket(HOST, base + 301);
  }

  Tls tlsOf(String user) {
    return Tls.forClient(CertificateDirectory.files(certs, user));
  }

  /** The address at this distance from the first port. The client ports are at 1 and 2. */
  String address(int offset) {
    return HOST + ":" + (base + offset);
  }

  void stop() throws InterruptedException {
    rpc.close();
    process.destroyForcibly().waitFor();
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.call()) {
      assertThat(System.nanoTime() - end).as("waiting for " + what).isNegative();
      Thread.sleep(200);
    }
  }

  Path socket() {
    return dir.resolve("reload");
  }
}
