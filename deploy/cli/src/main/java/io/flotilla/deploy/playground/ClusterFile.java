package io.flotilla.deploy.playground;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.flotilla.deploy.command.TextFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code cluster.json}: the addresses of a running playground. One thread. */
final class ClusterFile {
  private final Path file;

  ClusterFile(Path dir) {
    this.file = dir.resolve("cluster.json");
  }

  /** Removes a stale file, because its presence signals that the cluster is serving. */
  void remove() throws IOException {
    Files.deleteIfExists(file);
  }

  void write(Layout layout, List<Long> pids) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.writeStartObject();
      texts(json, "endpoints", layout.endpoints());
      texts(json, "admin", layout.admins());
      texts(json, "redis", layout.redis());
      texts(json, "redis_cluster", layout.redisCluster());
      if (layout.isSecure()) {
        json.writeBooleanField("secure", true);
      }
      json.writeArrayFieldStart("pids");
      for (long pid : pids) {
        json.writeNumber(pid);
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    TextFiles.replace(file, text + "\n");
  }

  private static void texts(JsonGenerator json, String name, List<String> values)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (String value : values) {
      json.writeString(value);
    }
    json.writeEndArray();
  }
}
