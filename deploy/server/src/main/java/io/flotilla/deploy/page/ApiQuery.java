package io.flotilla.deploy.page;

import io.flotilla.base.call.Caller;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.view.ClusterTables;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.deploy.view.MapJson;
import io.flotilla.deploy.view.PlacementText;
import io.flotilla.deploy.view.StatusJson;
import io.flotilla.deploy.view.TopTables;
import io.flotilla.shardkv.top.TopReport;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The queries of the page. Each returns the same JSON as {@code flotilla ctl} with {@code -o json}.
 */
enum ApiQuery {
  STATUS,
  NODES,
  MOVES,
  MAP,
  PLACEMENT,
  TOP;

  private static final String PATH = "/api/";
  private static final Duration TOP_TIME = Duration.ofSeconds(2);

  /** The query for {@code path}, if there is one. */
  static Optional<ApiQuery> at(String path) {
    return Stream.of(values())
        .filter(each -> path.equals(PATH + each.name().toLowerCase(Locale.ROOT)))
        .findFirst();
  }

  /** The answer as bytes of JSON; it fails as the client's call does. */
  CompletableFuture<byte[]> ask(FlotillaClient client, Caller caller) {
    AdminClient admin = client.admin();
    CompletableFuture<JsonText> answer =
        switch (this) {
          case STATUS -> StatusJson.ask(client);
          case NODES -> admin.nodes().thenApply(nodes -> ClusterTables.nodes(nodes)::write);
          case MOVES -> admin.moves(false).thenApply(moves -> ClusterTables.moves(moves)::write);
          case MAP -> admin.query(-1).thenApply(map -> json -> MapJson.write(json, map));
          case PLACEMENT -> admin.placement().thenApply(PlacementText::json);
          case TOP -> admin.query(-1).thenCompose(map -> top(caller, map));
        };
    return answer.thenApply(JsonText::bytes);
  }

  private static CompletableFuture<JsonText> top(Caller caller, ShardMap map) {
    return TopReport.ask(caller, map, TOP_TIME, MonitorClient.TIMEOUT)
        .thenApply(report -> TopTables.rankedTogether(report, TOP_TIME, map.shardCount()));
  }
}
