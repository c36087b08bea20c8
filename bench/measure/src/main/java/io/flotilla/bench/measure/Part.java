package io.flotilla.bench.measure;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The parts, in the order in which they run. Most share one warm cluster, so those that leave data
 * in it come late. A new part needs a line here, and its markers in a page of the {@link
 * ManualWriter}.
 */
enum Part {
  MILLIONS,
  CHECK,
  START,
  PEERS,
  RELEASE,
  TRANSACTIONS,
  WATCHES,
  LOCKS,
  BLOCKING,
  CLIENTS,
  REDIS,
  TLS,
  CUTS,
  STANDBY,
  MOVES,
  SIZES,
  NEIGHBOURS,
  BULK,
  EVENTS,
  ZONES,
  HOT_TAGS,
  SCALE_OUT,
  FLEET,
  LARGE,
  JMH;

  /** Those that run if none is named. The others take long, or need an option. */
  static Set<Part> usual() {
    return EnumSet.complementOf(EnumSet.of(RELEASE, LARGE, JMH));
  }

  /** Measures, and adds the results to {@code section}. */
  void measure(Testbed testbed, Section section) throws Exception {
    switch (this) {
      case MILLIONS -> MillionsPart.measure(testbed, section);
      case CHECK -> CheckPart.measure(testbed, section);
      case START -> StartPart.measure(testbed, section);
      case PEERS -> PeersPart.measure(testbed, section);
      case RELEASE -> TwinParts.release(testbed, section);
      case TRANSACTIONS -> TransactionsPart.measure(testbed, section);
      case WATCHES -> WatchesPart.measure(testbed, section);
      case LOCKS -> LocksPart.measure(testbed, section);
      case BLOCKING -> BlockingPart.measure(testbed, section);
      case CLIENTS -> ClientsPart.measure(testbed, section);
      case REDIS -> RedisPart.measure(testbed, section);
      case TLS -> TwinParts.tls(testbed, section);
      case CUTS -> CutsPart.measure(testbed, section);
      case STANDBY -> StandbyPart.measure(testbed, section);
      case MOVES -> EventParts.moves(testbed, section);
      case SIZES -> SizesPart.measure(testbed, section);
      case NEIGHBOURS -> NeighboursPart.measure(testbed, section);
      case BULK -> BulkPart.measure(testbed, section);
      case EVENTS -> EventParts.nodes(testbed, section);
      case ZONES -> ZonesPart.measure(testbed, section);
      case HOT_TAGS -> HotTagsPart.measure(testbed, section);
      case SCALE_OUT -> ScaleOutPart.measure(testbed, section);
      case FLEET -> FleetPart.measure(testbed, section);
      case LARGE -> LargePart.measure(testbed, section);
      case JMH -> JmhPart.measure(testbed, section);
    }
  }

  /** The programs that must be installed. */
  List<String> programs() {
    return switch (this) {
      case MILLIONS -> List.of(Peers.ETCD, Footprint.FINCORE);
      case PEERS -> List.of(Peers.ETCD, Peers.REDIS);
      case TRANSACTIONS, CLIENTS, NEIGHBOURS, ZONES -> List.of(Peers.ETCD);
      case REDIS -> List.of(Peers.REDIS);
      default -> List.of();
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
