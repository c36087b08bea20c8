package io.flotilla.raft.transport;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;
import io.flotilla.base.rpc.Wire;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.core.message.Message;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Collects the messages of all groups to one peer into one frame a turn, and opens the frames that
 * come in. Owned by the node's loop.
 *
 * <p>Losing a frame is allowed: raft repeats what matters. A frame of another cluster, of or for
 * another store, or of a life of its sender that is over is dropped unread, counted, and told of
 * once a second at most.
 */
public final class PeerLinks {
  /** A frame is cut when it has grown past this, so that it stays below the wire's limit. */
  private static final int FRAME_BYTES = 2 << 20;

  /** Closed replicas are counted below the starts of the node. */
  private static final int LIFE_OF_BOOT_BITS = 32;

  private final FrameHeader self;
  private final Wire wire;
  private final PeerDirectory directory;
  private final Meter meter;
  private final RefusalLog refusals;
  private final TreeMap<Integer, FrameWriter> open = new TreeMap<>();
  private final TreeMap<Integer, Life> lives = new TreeMap<>();
  private long life;
  private final TreeMap<Integer, EnumSet<LinkProbe>> probes = new TreeMap<>();
  private LinkObserver observer = LinkObserver.NONE;
  private final TreeMap<Integer, Integer> writeDelays = new TreeMap<>();
  private int writeDelayMillis;
  private FrameGate gate = FrameGate.OPEN;

  /** The latest life of a peer that was heard of. */
  private record Life(long store, long number) {}

  /**
   * @param cluster cluster id every frame must carry
   * @param node this node
   * @param boot number of this start of the node on its store
   * @param promiseNanos what all voters must promise: {@link FrameHeader#promiseNanos}
   * @param refusals hears what kind of frames are refused
   */
  public PeerLinks(
      String cluster,
      NodeAddress node,
      long boot,
      long promiseNanos,
      Wire wire,
      PeerDirectory directory,
      Meter meter,
      RefusalLog refusals) {
    this.self = new FrameHeader(cluster, node.node(), node.store(), 0, 0, 0, 0, promiseNanos);
    this.life = boot << LIFE_OF_BOOT_BITS;
    this.wire = wire;
    this.directory = directory;
    this.meter = meter;
    this.refusals = refusals;
  }

  /** Lets {@code next} stamp and judge all frames from now on. */
  public void guardWith(FrameGate next) {
    gate = next;
  }

  /** Starts to receive; {@code receiver} is called on {@code loop}. */
  public void listen(EventLoop loop, Received receiver) {
    wire.listen(
        new Wire.Listener() {
          @Override
          public void onFrame(ByteString frame, Runnable taken) {
            loop.execute(
                () -> {
                  open(frame, receiver);
                  taken.run();
                });
          }

          @Override
          public void onDown(String address) {
            meter.count("flotilla_raft_link_down_total", 1);
            loop.execute(() -> directory.nodesAt(address).forEach(gate::unreachable));
            loop.execute(() -> directory.nodesAt(address).forEach(receiver::onUnreachable));
            loop.execute(() -> directory.nodesAt(address).forEach(observer::onUnreachable));
          }
        });
  }

  /** Tells {@code next} from now on how the links behave. */
  public void observeWith(LinkObserver next) {
    observer = next;
  }

  /** Lets peers know from now on how long this node's log takes. */
  public void report(int millis) {
    writeDelayMillis = millis;
  }

  /** How long the log of {@code node} takes, as it has said last; 0 if it was never heard. */
  public int writeDelayMillisOf(int node) {
    return writeDelays.getOrDefault(node, 0);
  }

  /** Adds a message to the frame that is being filled for the node of replica {@code to}. */
  public void send(GroupId group, int from, int to, Message message) {
    int node = ReplicaNumber.node(to);
    FrameWriter frame = open.computeIfAbsent(node, this::newFrame);
    frame.add(group, from, to, message);
    if (frame.bytesMax() >= FRAME_BYTES) {
      open.remove(node);
      send(node, frame);
    }
  }

  /** Says to {@code to} that this node lives, if nothing else is said to it in this turn. */
  public void pulse(int to) {
    open.computeIfAbsent(to, this::newFrame);
  }

  /** Adds a probe to the next frame for node {@code to}; see {@link #pulseForProbes}. */
  public void probe(int to, LinkProbe probe) {
    probes.computeIfAbsent(to, any -> EnumSet.noneOf(LinkProbe.class)).add(probe);
  }

  /** Opens frames for the probes that no other frame has carried. Called once a heartbeat. */
  public void pulseForProbes() {
    probes.keySet().forEach(this::pulse);
  }

  /** Replaces the connection to {@code node}; see {@link Wire#reconnect}. */
  public void reconnect(int node) {
    meter.count("flotilla_raft_reconnects_total", 1);
    directory.find(node).ifPresent(peer -> wire.reconnect(peer.peer()));
  }

  /**
   * A replica here is closed: what it has said counts no more, and every frame from now on says so.
   * A word sent once could get lost, and there is nobody left to repeat it.
   */
  public void replicaClosed() {
    life++;
  }

  /** Sends what was collected: the end of a turn. */
  public void flush() {
    if (open.isEmpty()) {
      return;
    }
    for (Map.Entry<Integer, FrameWriter> each : open.entrySet()) {
      send(each.getKey(), each.getValue());
    }
    open.clear();
  }

  private FrameWriter newFrame(int to) {
    long store = directory.find(to).map(NodeAddress::store).orElse(0L);
    return new FrameWriter(
        new FrameHeader(
            self.cluster(),
            self.from(),
            self.fromStore(),
            life,
            to,
            store,
            writeDelayMillis,
            self.promiseNanos()));
  }

  private void send(int to, FrameWriter frame) {
    meter.count("flotilla_raft_frames_sent_total", 1);
    meter.count("flotilla_raft_messages_sent_total", frame.messages());
    EnumSet<LinkProbe> due = probes.remove(to);
    if (due != null) {
      due.forEach(probe -> probe.addTo(frame));
    }
    Optional<NodeAddress> peer = directory.find(to);
    // Stamped last: the stamp must cover everything that the messages promise.
    peer.ifPresent(known -> gate.stampsFor(known.store()).addTo(frame));
    if (peer.isEmpty() || !wire.send(peer.get().peer(), frame.frame())) {
      meter.count("flotilla_raft_frames_dropped_total", 1);
    }
  }

  private void open(ByteString bytes, Received receiver) {
    Optional<Frame> frame = Frame.parse(bytes);
    String problem = frame.map(read -> problemOf(read.header())).orElse("not a frame");
    if (!problem.isEmpty()) {
      refuse(problem);
      return;
    }
    FrameHeader header = frame.orElseThrow().header();
    // The gate comes first: a restored copy looks like an earlier life and needs an answer.
    if (!gate.admits(frame.orElseThrow())) {
      return;
    }
    if (isOver(header)) {
      refuse("from a life of node " + header.from() + " that is over");
      return;
    }
    Life now = new Life(header.fromStore(), header.life());
    Life before = lives.put(header.from(), now);
    receiver.onFrame(header.from(), !now.equals(before));
    observer.onFrame(header.from(), !now.equals(before));
    writeDelays.put(header.from(), header.writeDelayMillis());
    for (Frame.Item item : frame.orElseThrow().items()) {
      if (ReplicaNumber.node(item.from()) == header.from()) {
        receiver.onMessage(item.group(), item.from(), item.to(), item.message());
      } else {
        LinkProbe.of(item).ifPresent(probe -> observer.onProbe(header.from(), probe));
      }
    }
  }

  /** Why a frame may not be listened to; empty if it may. */
  private String problemOf(FrameHeader header) {
    if (!header.cluster().equals(self.cluster())) {
      return "of another cluster";
    }
    if (header.to() != self.from() || header.from() == self.from()) {
      return "meant for another node";
    }
    if (header.toStore() != self.fromStore()) {
      return "from node " + header.from() + " for a store this node had before";
    }
    Optional<NodeAddress> sender = directory.find(header.from());
    // SAFETY strangers-are-not-heard: another cluster or a wiped store raises no term
    if (sender.isEmpty() || sender.get().store() != header.fromStore()) {
      return "from a store that is not known as that of node " + header.from();
    }
    // SAFETY voters-promise-alike: a lease is worth what the least of them holds back
    if (header.promiseNanos() != self.promiseNanos()) {
      return "from node " + header.from() + ", whose raft.lease or raft.election is another";
    }
    return "";
  }

  private void refuse(String problem) {
    meter.count("flotilla_raft_frames_refused_total", 1);
    refusals.refused(problem);
  }

  private boolean isOver(FrameHeader header) {
    Life latest = lives.get(header.from());
    return latest != null
        && latest.store() == header.fromStore()
        && header.life() < latest.number();
  }
}
