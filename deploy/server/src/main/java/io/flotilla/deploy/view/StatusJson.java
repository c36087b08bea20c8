package io.flotilla.deploy.view;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flotilla.base.FeatureLevel;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.DownLink;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.HotShard;
import io.flotilla.v1.StatusResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The state of a cluster as JSON. */
public final class StatusJson {
  private StatusJson() {}

  /** Asks the cluster for it. */
  public static CompletableFuture<JsonText> ask(FlotillaClient client) {
    return client.admin().status().thenCompose(status -> withReserved(client, status));
  }

  private static CompletableFuture<JsonText> withReserved(
      FlotillaClient client, StatusResponse status) {
    return ReservedStatus.ask(client, status)
        .thenApply(reserved -> json -> write(json, status, reserved));
  }

  /** Writes it as one object, with what the cluster is reserved for. */
  public static void write(
      JsonGenerator json, StatusResponse status, Optional<ReservedStatus> reserved)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("cluster", status.getCluster());
    if (reserved.isPresent()) {
      reserved.get().write(json);
    }
    json.writeFieldName("sites");
    SiteStatus.table(SiteStatus.of(status.getSitesList(), reserved, Instant.now())).write(json);
    json.writeNumberField("controller_leader", status.getControllerLeader());
    json.writeNumberField("map_version", status.getMapVersion());
    json.writeNumberField("feature_level", FeatureLevel.of(status.getFeatureLevel()));
    json.writeNumberField("live_moves", status.getLiveMoves());
    JsonText.array(json, "controllers", status.getControllersList());
    json.writeArrayFieldStart("groups");
    for (GroupStatusMessage group : status.getGroupsList()) {
      json.writeStartObject();
      json.writeNumberField("gid", group.getGid());
      json.writeNumberField("leader", group.getLeader());
      json.writeNumberField("term", group.getTerm());
      json.writeNumberField("commit_index", group.getCommitIndex());
      json.writeNumberField("applied_index", group.getAppliedIndex());
      json.writeNumberField("shards", group.getShards());
      json.writeNumberField("ops_min", group.getOperations());
      json.writeNumberField("bytes", group.getBytes());
      JsonText.array(json, "nodes", group.getNodesList());
      JsonText.array(json, "diverged", group.getDivergedList());
      json.writeEndObject();
    }
    json.writeEndArray();
    Table.writeList(json, "warnings", status.getWarningsList());
    json.writeArrayFieldStart("links_down");
    for (DownLink link : status.getLinksDownList()) {
      json.writeStartObject();
      json.writeNumberField("from", link.getFrom());
      json.writeNumberField("to", link.getTo());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("hot_shards");
    for (HotShard hot : status.getHotShardsList()) {
      json.writeStartObject();
      json.writeNumberField("shard", hot.getShard());
      json.writeNumberField("gid", hot.getGid());
      json.writeNumberField("ops_min", hot.getOperations());
      json.writeNumberField("bytes", hot.getBytes());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
