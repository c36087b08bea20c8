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
  SCALE_OUT,
  FLEET,
  LARGE,
  JMH;

  /** Those that run if none is named. The others take long, or need an option. */
  static Set<Part> usual() {
    return EnumSet.complementOf(EnumSet.of(RELEASE, LARGE, JMH));
  }

  /** Measures, and adds the results to {@code section}. */
  void measure(Testbed lab, Section section) throws Exception {
    switch (this) {
      case MILLIONS -> MillionsPart.measure(lab, section);
      case CHECK -> CheckPart.measure(lab, section);
      case START -> StartPart.measure(lab, section);
      case PEERS -> PeersPart.measure(lab, section);
      case RELEASE -> TwinParts.release(lab, section);
      case TRANSACTIONS -> TransactionsPart.measure(lab, section);
      case WATCHES -> WatchesPart.measure(lab, section);
      case LOCKS -> LocksPart.measure(lab, section);
      case BLOCKING -> BlockingPart.measure(lab, section);
      case CLIENTS -> ClientsPart.measure(lab, section);
      case REDIS -> RedisPart.measure(lab, section);
      case TLS -> TwinParts.tls(lab, section);
      case CUTS -> CutsPart.measure(lab, section);
      case STANDBY -> StandbyPart.measure(lab, section);
      case MOVES -> EventParts.moves(lab, section);
      case SIZES -> SizesPart.measure(lab, section);
      case NEIGHBOURS -> NeighboursPart.measure(lab, section);
      case BULK -> BulkPart.measure(lab, section);
      case EVENTS -> EventParts.nodes(lab, section);
      case ZONES -> ZonesPart.measure(lab, section);
      case SCALE_OUT -> ScaleOutPart.measure(lab, section);
      case FLEET -> FleetPart.measure(lab, section);
      case LARGE -> LargePart.measure(lab, section);
      case JMH -> JmhPart.measure(lab, section);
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
