package io.flotilla.sim;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Wire;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The wire of a simulated process.
 *
 * <p>Without faults it keeps the frames of each pair in order, as the seam promises. A fault plan
 * may lose, duplicate and reorder frames, which the protocols above must survive anyway.
 */
final class SimWire implements Wire {
  private static final int FRAMES_MAX = 4096;

  private final SimNetwork network;
  private final Simulation simulation;
  private final SimNode node;
  private final ProcessRun life;
  private final Map<String, Link> outgoing = new TreeMap<>();
  private Optional<Listener> listener = Optional.empty();
  private int untaken;

  private enum State {
    CLOSED,
    CONNECTING,
    OPEN,
    /** The other end is gone, and this end has not noticed. */
    HALF_OPEN
  }

  /** The connection to one address. */
  private final class Link implements ProcessRun.Connection {
    private final String address;
    private long lastArrivalNanos;
    private long downUntilNanos;
    private int underway;
    private boolean suspected;
    private State state = State.CLOSED;
    private long openedNanos;

    Link(String address) {
      this.address = address;
    }

    boolean send(ByteString frame) {
      if (underway >= FRAMES_MAX || simulation.now() < downUntilNanos) {
        return false;
      }
      FaultPlan.Net net = simulation.faults().net();
      if (!connect() || network.isLost()) {
        return true;
      }
      transmit(frame, !network.happens(net.reorder()));
      if (network.happens(net.duplicate())) {
        simulation.meter().count("flotilla_sim_duplicated_total", 1);
        transmit(frame, false);
      }
      return true;
    }

    /** Opens the connection if needed; returns whether it carries frames now. */
    private boolean connect() {
      if (state == State.CLOSED) {
        state = State.CONNECTING;
        openedNanos = simulation.now();
      }
      if (state == State.CONNECTING && simulation.now() - openedNanos >= node.connectNanos()) {
        state = State.OPEN;
      }
      return state == State.OPEN;
    }

    private void transmit(ByteString frame, boolean inOrder) {
      long late = network.longDelayNanos();
      long lag = network.wireAt(address).map(target -> target.node.lagNanos()).orElse(0L);
      long arrival = simulation.now() + lag + network.delayNanos(frame.size()) + late;
      // Later frames overtake a very late one; otherwise it would stall the whole link.
      if (inOrder && late == 0) {
        arrival = Math.max(arrival, lastArrivalNanos);
        lastArrivalNanos = arrival;
      }
      underway++;
      SimNode to = network.wireAt(address).map(target -> target.node).orElse(node);
      network.carry(
          life, new SimNetwork.Way(node, to), arrival, "frame", frame, () -> arrived(frame));
    }

    private void arrived(ByteString frame) {
      underway--;
      Optional<SimWire> target = network.wireAt(address);
      if (target.isPresent() && (isCutTo(target.get().node) || target.get().life.isSilent())) {
        suspect();
      } else if (target.isEmpty() || !target.get().life.isAlive()) {
        refused();
      } else {
        target.get().life.keep(this);
        target.get().receive(frame);
      }
    }

    /** The process at the other end ended; a machine that lost power cannot say so. */
    @Override
    public void ended(ProcessRun dead, boolean silently) {
      if (silently) {
        suspect();
      } else {
        refused();
      }
    }

    @Override
    public void cut(int from, int to) {
      if (from == node.ordinal() || to == node.ordinal()) {
        suspect();
      }
    }

    /** Marks the connection down if the peer is still unreachable after a keepalive timeout. */
    private void suspect() {
      if (suspected || !life.isAlive()) {
        return;
      }
      suspected = true;
      long time = simulation.now() + network.keepaliveNanos();
      simulation.schedule(
          time,
          life,
          "keepalive",
          0,
          () -> {
            suspected = false;
            Optional<SimWire> target = network.wireAt(address);
            boolean reachable =
                target.isPresent()
                    && target.get().life.isAlive()
                    && !isCutTo(target.get().node)
                    && !network.isCut(target.get().node.ordinal(), node.ordinal());
            if (!reachable) {
              down();
            }
          });
    }

    private void refused() {
      long time = simulation.now() + network.delayNanos(0);
      simulation.schedule(time, life, "refused", 0, this::down);
    }

    private void down() {
      if (simulation.now() >= downUntilNanos) {
        state = State.CLOSED;
        downUntilNanos = simulation.now() + network.reconnectNanos();
        node.transport().arrive(() -> listener.ifPresent(told -> told.onDown(address)));
      }
    }

    private boolean isCutTo(SimNode target) {
      return network.isCut(node.ordinal(), target.ordinal()) || network.isClosed(address, node);
    }
  }

  SimWire(SimNetwork network, SimNode node) {
    this.network = network;
    this.simulation = network.simulation();
    this.node = node;
    this.life = node.life();
  }

  @Override
  public void listen(Listener receiver) {
    listener = Optional.of(receiver);
  }

  @Override
  public boolean send(String address, ByteString frame) {
    return life.isAlive() && outgoing.computeIfAbsent(address, Link::new).send(frame);
  }

  @Override
  public void reconnect(String address) {
    Link link = outgoing.get(address);
    if (link != null && link.state != State.CONNECTING) {
      link.state = State.CLOSED;
    }
  }

  /** See {@link SimNetwork#halfOpen}. */
  void halfOpen(SimNode to) {
    for (Link link : outgoing.values()) {
      if (link.state == State.OPEN
          && network.wireAt(link.address).filter(target -> target.node == to).isPresent()) {
        link.state = State.HALF_OPEN;
      }
    }
  }

  /** Closes the connections that are half-open. */
  void heal() {
    for (Link link : outgoing.values()) {
      if (link.state == State.HALF_OPEN) {
        link.state = State.CLOSED;
      }
    }
  }

  ProcessRun life() {
    return life;
  }

  private void receive(ByteString frame) {
    if (untaken < FRAMES_MAX) {
      untaken++;
      node.transport().arrive(() -> arrived(frame));
    }
  }

  private void arrived(ByteString frame) {
    Runnable taken = () -> untaken--;
    listener.ifPresentOrElse(told -> told.onFrame(frame, taken), taken);
  }
}
