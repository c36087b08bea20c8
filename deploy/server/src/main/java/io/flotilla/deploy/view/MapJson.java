package io.flotilla.deploy.view;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import java.io.IOException;

/** A shard map as JSON. */
public final class MapJson {
  private MapJson() {}

  /** Writes it as one object. */
  public static void write(JsonGenerator json, ShardMap map) throws IOException {
    json.writeStartObject();
    json.writeNumberField("version", map.version());
    json.writeArrayFieldStart("groups");
    for (GroupMembers group : map.groups().values()) {
      json.writeStartObject();
      json.writeNumberField("gid", group.gid());
      JsonText.array(json, "nodes", group.nodeIds());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("shards");
    for (int shard = 0; shard < map.shardCount(); shard++) {
      ShardEntry entry = map.shard(shard);
      json.writeStartObject();
      json.writeNumberField("shard", shard);
      json.writeNumberField("target", entry.target());
      json.writeNumberField("owner", entry.owner());
      json.writeNumberField("epoch", entry.epoch());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
