package io.flotilla.deploy.monitor;

import io.flotilla.base.Meter;
import io.flotilla.v1.SiteRecord;
import io.flotilla.v1.SiteRecord.Lapse;
import io.flotilla.v1.SiteRecord.Relation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns the record of other sites into gauges. */
final class SiteGauges {
  private SiteGauges() {}

  /**
   * Sets the gauges.
   *
   * @param sites empty unless this node leads the controller
   */
  static void export(Meter meter, Optional<List<SiteRecord>> sites) {
    meter.gauge(
        "flotilla_cluster_standbys", count(sites, Relation.STANDBY, Lapse.LAPSE_UNSPECIFIED));
    meter.gauge(
        "flotilla_cluster_promoted_standbys", count(sites, Relation.STANDBY, Lapse.PROMOTED));
    meter.gauge(
        "flotilla_cluster_unfenced_predecessors",
        count(sites, Relation.PREDECESSOR, Lapse.LAPSE_UNSPECIFIED));
    meter.gauge(
        "flotilla_cluster_standby_timestamp_seconds",
        with(sites, Relation.STANDBY)
            .mapToDouble(record -> record.getMomentMs() / 1e3)
            .min()
            .orElse(Double.NaN));
  }

  private static double count(Optional<List<SiteRecord>> sites, Relation relation, Lapse lapse) {
    return sites.isPresent()
        ? (double) with(sites, relation).filter(record -> record.getLapse() == lapse).count()
        : Double.NaN;
  }

  private static Stream<SiteRecord> with(Optional<List<SiteRecord>> sites, Relation relation) {
    return sites.orElse(List.of()).stream().filter(record -> record.getRelation() == relation);
  }
}
