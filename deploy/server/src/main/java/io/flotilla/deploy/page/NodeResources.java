package io.flotilla.deploy.page;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.raft.fitness.Condition;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The body of {@code /api/resources}: the age of the copies, and each node's release, replicas,
 * lag, restarts, latency and space. A field that no node has reported is left out. Pure.
 *
 * @param own the report of the node that answers
 */
record NodeResources(
    Optional<NodeHealth> own, Collection<NodeHealth> nodes, ClusterHealth health, long nowMillis)
    implements JsonText {
  @Override
  public void write(JsonGenerator json) throws IOException {
    json.writeStartObject();
    if (own.isPresent()) {
      json.writeNumberField("node", own.get().getNode());
    }
    writeAge(json, "backup_age_seconds", NodeHealth::getBackupMs);
    writeAge(json, "archive_age_seconds", NodeHealth::getArchiveMs);
    // Only leaders measure lag.
    boolean isLagKnown =
        nodes.stream()
            .filter(NodeHealth::hasFitness)
            .flatMap(node -> node.getReplicasList().stream())
            .anyMatch(ReplicaStatus::getLeader);
    json.writeArrayFieldStart("nodes");
    for (NodeHealth node : nodes) {
      json.writeStartObject();
      json.writeNumberField("node", node.getNode());
      json.writeBooleanField("ready", !Condition.NOT_READY.isIn(node));
      json.writeBooleanField(
          "slow", Condition.SLOW_DISK.isIn(node) || Condition.SLOW_LINK.isIn(node));
      json.writeBooleanField("lagging", health.nodesLagging().contains(node.getNode()));
      json.writeBooleanField("unstable", health.nodesUnstable().contains(node.getNode()));
      json.writeBooleanField("unfit", !Condition.faultsOf(node).isEmpty());
      if (isLagKnown) {
        json.writeNumberField("lag_seconds", health.lag(node.getNode()).toSeconds());
      }
      if (node.hasFitness()) {
        json.writeNumberField("unplanned_restarts", node.getFitness().getUnplannedRestarts());
      }
      json.writeNumberField("replicas", node.getReplicasCount());
      json.writeNumberField(
          "leaders", node.getReplicasList().stream().filter(ReplicaStatus::getLeader).count());
      if (node.getReadBucketsCount() > 0) {
        JsonText.array(json, "read_buckets", node.getReadBucketsList());
        JsonText.array(json, "write_buckets", node.getWriteBucketsList());
      }
      if (!node.getRelease().isEmpty()) {
        json.writeStringField("release", node.getRelease());
      }
      if (node.hasHeadroomBytes()) {
        json.writeNumberField("headroom_bytes", node.getHeadroomBytes());
      }
      if (node.getDiskSizeBytes() > 0) {
        json.writeNumberField("available_bytes", node.getDiskAvailableBytes());
        json.writeNumberField("size_bytes", node.getDiskSizeBytes());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  /** The node gives the age, because the browser's clock may be wrong. */
  private void writeAge(JsonGenerator json, String name, ToLongFunction<NodeHealth> time)
      throws IOException {
    long newest = nodes.stream().mapToLong(time).max().orElse(0);
    if (newest > 0) {
      json.writeNumberField(name, Math.max(0, nowMillis - newest) / 1_000);
    }
  }
}
