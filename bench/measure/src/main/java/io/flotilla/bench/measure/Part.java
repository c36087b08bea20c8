package io.flotilla.bench.measure;

import java.util.List;
import java.util.Locale;

/**
 * The parts, in the order in which they run. Most share one warm cluster, so those that leave data
 * in it come late. A new part needs a line here, and its markers in a page of the {@link Manual}.
 */
enum Part {
  MILLIONS,
  BULK,
  SCALE_OUT,
  START,
  PEERS,
  RELEASE,
  TLS,
  TRANSACTIONS,
  WATCHES,
  LOCKS,
  CUTS,
  BLOCKING,
  GROUPS,
  CLIENTS,
  REDIS,
  MOVES,
  TOP,
  STANDBY,
  SWITCHES,
  SIZES,
  FAILOVER,
  SPACE,
  LARGE,
  SIBLINGS,
  JMH,
  FLEET;

  /** Measures, and adds the results to {@code section}. */
  void measure(Lab lab, Section section) throws Exception {
    switch (this) {
      case MILLIONS -> MillionsPart.measure(lab, section);
      case BULK -> BulkPart.measure(lab, section);
      case SCALE_OUT -> ScaleOutPart.measure(lab, section);
      case START -> StartPart.measure(lab, section);
      case PEERS -> PeersPart.measure(lab, section);
      case RELEASE -> RatioParts.release(lab, section);
      case TLS -> RatioParts.tls(lab, section);
      case TRANSACTIONS -> TransactionsPart.measure(lab, section);
      case WATCHES -> WatchesPart.measure(lab, section);
      case LOCKS -> LocksPart.measure(lab, section);
      case CUTS -> CutsPart.measure(lab, section);
      case BLOCKING -> BlockingPart.measure(lab, section);
      case GROUPS -> SizeParts.groups(lab, section);
      case CLIENTS -> ClientsPart.measure(lab, section);
      case REDIS -> RedisPart.measure(lab, section);
      case MOVES -> EventParts.moves(lab, section);
      case TOP -> TopPart.measure(lab, section);
      case STANDBY -> StandbyPart.measure(lab, section);
      case SWITCHES -> SwitchesPart.measure(lab, section);
      case SIZES -> SizeParts.values(lab, section);
      case FAILOVER -> EventParts.failover(lab, section);
      case SPACE -> SpacePart.measure(lab, section);
      case LARGE -> LargePart.measure(lab, section);
      case SIBLINGS -> SiblingsPart.measure(lab, section);
      case JMH -> JmhPart.measure(lab, section);
      case FLEET -> FleetPart.measure(lab, section);
    }
  }

  /** The programs that must be installed. */
  List<String> programs() {
    return switch (this) {
      case PEERS -> List.of(Peers.ETCD, Peers.REDIS);
      case MILLIONS, TRANSACTIONS, CLIENTS -> List.of(Peers.ETCD);
      case REDIS -> List.of(Peers.REDIS, RedisPart.BENCHMARK);
      default -> List.of();
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
