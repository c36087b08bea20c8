package io.flotilla.sim;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.Wire;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The network between all nodes. It delays, duplicates, reorders and loses messages.
 *
 * <p>Each seam object belongs to the process run that created it. Its callbacks run on that node's
 * transport loop, so pauses and crashes affect them too. Calls and streams behave like TCP: delays,
 * resets, refusals. Wire frames may also be lost, duplicated and reordered. One thread.
 */
public final class SimNetwork {
  private static final double JITTERED_SHARE = 0.25;

  private final Simulation simulation;
  private final RandomGenerator random;
  private final SimLinks links = new SimLinks();
  private final SimZones zones = new SimZones();
  private final Map<String, SimRpcServer> servers = new TreeMap<>();
  private final Map<String, SimWire> wires = new TreeMap<>();
  private final List<ThinLink> thinLinks = new ArrayList<>();
  private final Map<String, Predicate<SimNode>> closedPorts = new TreeMap<>();
  private NetworkTiming timing = NetworkTiming.RACK;
  private long callJitterNanosMax;
  private long longDelaysEndNanos;

  SimNetwork(Simulation simulation) {
    this.simulation = simulation;
    this.random = simulation.random("network");
  }

  /** The RPC client of the process now running on {@code node}. */
  public Rpc rpc(SimNode node) {
    return new SimRpc(this, node);
  }

  /** Opens {@code address} for the process now alive on {@code node}; bind before time passes. */
  public SimRpcServer server(SimNode node, String address) {
    SimRpcServer server = new SimRpcServer(node, address);
    SimRpcServer before = servers.put(address, server);
    Check.that(before == null || !before.isOpen(), "%s is in use", address);
    return server;
  }

  /** The wire of the process now alive on {@code node}; peers reach it at {@code peerAddress}. */
  public Wire wire(SimNode node, String peerAddress) {
    SimWire wire = new SimWire(this, node);
    SimWire before = wires.put(peerAddress, wire);
    Check.that(before == null || !before.life().isAlive(), "%s is in use", peerAddress);
    return wire;
  }

  /** Sets the network delays. */
  public void timing(NetworkTiming changed) {
    timing = changed;
  }

  /** The zones of the machines; there are none at first. */
  public SimZones zones() {
    return zones;
  }

  /** Puts a link with a rate between two sets of machines, which may grow later. */
  public ThinLink thinLink(
      Predicate<SimNode> some,
      Predicate<SimNode> others,
      long bytesPerSecond,
      long roundTripNanos) {
    ThinLink link = new ThinLink(simulation, some, others, bytesPerSecond, roundTripNanos);
    thinLinks.add(link);
    return link;
  }

  /**
   * Delays a quarter of requests and stream frames by up to {@code nanosMax}, while Raft's wires
   * stay fast. Zero ends it.
   */
  public void jitterCalls(long nanosMax) {
    callJitterNanosMax = nanosMax;
  }

  /** Cuts both directions between every node of {@code some} and every one of {@code others}. */
  public void partition(Collection<SimNode> some, Collection<SimNode> others) {
    for (SimNode one : some) {
      for (SimNode other : others) {
        oneWay(one, other);
        oneWay(other, one);
      }
    }
  }

  /** Cuts {@code node} off from every node there is now. */
  public void isolate(SimNode node) {
    for (SimNode other : simulation.nodes()) {
      if (other != node) {
        oneWay(node, other);
        oneWay(other, node);
      }
    }
  }

  /** Cuts the direction {@code from} to {@code to} only. */
  public void oneWay(SimNode from, SimNode to) {
    simulation.note(from, "cut", to.ordinal());
    simulation.meter().count("flotilla_sim_cuts_total", 1);
    links.cut(from.ordinal(), to.ordinal());
    for (SimNode end : List.of(from, to)) {
      for (ProcessRun.Connection connection : end.life().connections()) {
        connection.cut(from.ordinal(), to.ordinal());
      }
    }
  }

  /**
   * The open wire connection from {@code from} to {@code to} loses every frame and reports nothing.
   * A new connection works.
   */
  public void halfOpen(SimNode from, SimNode to) {
    simulation.note(from, "half-open to", to.ordinal());
    simulation.meter().count("flotilla_sim_half_open_total", 1);
    wires.values().stream()
        .filter(wire -> wire.life() == from.life())
        .forEach(wire -> wire.halfOpen(to));
  }

  /**
   * The connections that {@code node} has opened for calls and streams lose everything and report
   * nothing, as behind a NAT that has restarted. New connections work.
   */
  public void dropConnections(SimNode node) {
    simulation.note(node, "connections dropped", 0);
    node.life().shared.drop(simulation.now());
    node.life().connections().forEach(ProcessRun.Connection::drop);
  }

  /** The later calls and streams of {@code node} use new connections. */
  public void reconnect(SimNode node) {
    simulation.meter().count("flotilla_sim_reconnects_total", 1);
    node.life().shared.replace();
  }

  /**
   * A firewall drops all that the {@code callers} send to {@code address}, until all links heal.
   */
  public void closePort(String address, Predicate<SimNode> callers) {
    closedPorts.put(address, callers);
  }

  /** Restores the link between {@code one} and {@code other} in both directions. */
  public void heal(SimNode one, SimNode other) {
    simulation.note(one, "healed", other.ordinal());
    links.heal(one.ordinal(), other.ordinal());
    links.heal(other.ordinal(), one.ordinal());
  }

  /** Restores all links. */
  public void heal() {
    simulation.note("network healed");
    links.healAll();
    closedPorts.clear();
    wires.values().forEach(SimWire::heal);
  }

  // --- for the seam objects ---

  Simulation simulation() {
    return simulation;
  }

  RandomGenerator random() {
    return random;
  }

  boolean isCut(int from, int to) {
    return links.isCut(from, to);
  }

  boolean isClosed(String address, SimNode caller) {
    Predicate<SimNode> callers = closedPorts.get(address);
    return callers != null && callers.test(caller);
  }

  Optional<SimRpcServer> serverAt(String address) {
    return Optional.ofNullable(servers.get(address));
  }

  Optional<SimWire> wireAt(String address) {
    return Optional.ofNullable(wires.get(address));
  }

  /** The time a message takes when nothing goes wrong. */
  long delayNanos(int bytes) {
    return timing.delayNanos(random, bytes);
  }

  /** The extra delay from the fault plan; usually 0. */
  long longDelayNanos() {
    FaultPlan.Net net = simulation.faults().net();
    return happens(net.longDelay()) ? longDelay(net.longDelayNanosMax()) : 0;
  }

  /**
   * The extra delay of a stream's frame, which also holds up later frames.
   *
   * <p>It is rarer and shorter than for single messages, because retransmission succeeds or the
   * link breaks.
   */
  long stallNanos() {
    FaultPlan.Net net = simulation.faults().net();
    if (!happens((net.longDelay() + net.loss()) / 8)) {
      return 0;
    }
    return longDelay(Math.max(1, Math.min(net.longDelayNanosMax(), timing.keepaliveMax())));
  }

  private long longDelay(long nanosMax) {
    simulation.meter().count("flotilla_sim_long_delays_total", 1);
    long nanos = random.nextLong(nanosMax);
    longDelaysEndNanos = Math.max(longDelaysEndNanos, simulation.now() + nanos);
    return nanos;
  }

  /** The time until all long delays have ended. Healing the network does not shorten them. */
  public long longDelayNanosLeft() {
    return Math.max(0, longDelaysEndNanos - simulation.now());
  }

  long callJitterNanos() {
    return callJitterNanosMax > 0 && happens(JITTERED_SHARE)
        ? random.nextLong(callJitterNanosMax)
        : 0;
  }

  long keepaliveNanos() {
    return random.nextLong(timing.keepaliveMax() / 2, timing.keepaliveMax() + 1);
  }

  long reconnectNanos() {
    return random.nextLong(timing.reconnectMax() / 2, timing.reconnectMax() + 1);
  }

  boolean happens(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  boolean isLost() {
    boolean lost = happens(simulation.faults().net().loss());
    if (lost) {
      simulation.meter().count("flotilla_sim_lost_total", 1);
    }
    return lost;
  }

  /** Whether a message between {@code node} and the server at {@code address} is on a thin link. */
  boolean holds(SimNode node, String address) {
    return isOnThinLink(node, address, (link, server) -> link.holds(node, server));
  }

  /** See {@link Rpc#isCarrying}. */
  boolean isCarrying(SimNode node, String address) {
    return isOnThinLink(node, address, (link, server) -> link.isCarrying(node, server));
  }

  private boolean isOnThinLink(SimNode node, String address, BiPredicate<ThinLink, SimNode> test) {
    return serverAt(address)
        .map(SimRpcServer::node)
        .flatMap(server -> thinLink(node, server).filter(link -> test.test(link, server)))
        .isPresent();
  }

  private Optional<ThinLink> thinLink(SimNode from, SimNode to) {
    for (ThinLink link : thinLinks) {
      if (link.joins(from, to)) {
        return Optional.of(link);
      }
    }
    return Optional.empty();
  }

  /** The machines at the two ends of a message. */
  record Way(SimNode from, SimNode to) {}

  /** The way to a server. One to an unknown address leads back to the sender. */
  Way wayTo(SimNode from, String address) {
    return new Way(from, serverAt(address).map(SimRpcServer::node).orElse(from));
  }

  /**
   * Lets {@code arrival} happen at {@code timeNanos}, unless the sender was dead at departure. The
   * distance between two zones and a thin link add their time to that.
   */
  void carry(
      ProcessRun from, Way way, long timeNanos, String label, ByteString bytes, Runnable arrival) {
    long departure = simulation.now();
    simulation.schedule(
        timeNanos + zones.delayNanos(way.from, way.to),
        label,
        bytes.hashCode(),
        () -> {
          if (from.livedAt(departure)) {
            thinLink(way.from, way.to)
                .ifPresentOrElse(
                    link -> link.carry(way.from, way.to, bytes.size(), arrival), arrival);
          }
        });
  }
}
