package io.flotilla.deploy.data.imports.redis;

import io.flotilla.base.rpc.HostPort;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Connection;

/** A real Redis to import from, and a real node whose Redis API shows the result. */
@TestInstance(Lifecycle.PER_CLASS)
abstract class ImportFixture {
  @TempDir Path temp;

  SingleNode node;
  private FlotillaClient client;
  private final List<AutoCloseable> opened = new ArrayList<>();
  RealRedis source;
  private Connection port;

  @BeforeAll
  void start(@TempDir Path data) throws IOException {
    node = SingleNode.withRedis(data);
    client = FlotillaClient.connect(node.endpoint());
  }

  @AfterAll
  void stop() {
    client.close();
    node.close();
  }

  @BeforeEach
  void open() throws IOException {
    client.deleteEverything().join();
    source = own(new RealRedis(temp, "--databases 20"));
    port = own(RealRedis.connect(HostPort.parse(node.redis()).port()));
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
    opened.clear();
  }

  CommandResult run(String... options) {
    return node.run(
        Stream.concat(Stream.of("import", "--from", source.url()), Stream.of(options))
            .toArray(String[]::new));
  }

  Object ours(String line) {
    return RealRedis.call(port, line);
  }

  <T extends AutoCloseable> T own(T resource) {
    opened.add(resource);
    return resource;
  }
}
