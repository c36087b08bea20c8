package io.flotilla.shardctrler.seat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.SealedFile;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.SeatsRecord;
import io.flotilla.internal.v1.SeatsRequest;
import io.flotilla.internal.v1.SeatsResponse;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.host.GroupSpec;
import io.flotilla.raft.host.Identity;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.shardctrler.state.Seats;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What this node knows of who holds the controller, and the replica it has by that.
 *
 * <p>A node that was never told anything has the seat it was born with, or none. What it is told
 * has consequences only once it is on the disk, and a word that is not newer has none. A replica
 * that has lost its seat is deleted; one that comes back later has another number, and begins only
 * when nothing of the old one is left: nobody may vote with what another replica has promised, or
 * without what it has promised itself. Owned by the loop.
 */
public final class LocalSeat {

  private static final String FILE = "seats";
  private static final long RETRY_NANOS = 1_000_000_000L;

  /** The replica itself. */
  public interface Replica {
    /**
     * Opens it.
     *
     * @param shards how many the cluster has
     * @param then is called on the loop once it is open
     */
    void open(GroupSpec spec, int shards, Runnable then);

    /** Ends all that hangs on it; it is about to be deleted. */
    void close();

    /** The disk does not say what was promised here. */
    void unreadable(DiskException failure);
  }

  private final NodeAccess node;
  private final Replica replica;
  private final Runnable onNews;
  private final SealedFile file;
  private SeatsRequest told = SeatsRequest.getDefaultInstance();
  private Optional<Seats> known = Optional.empty();

  /** Number of the replica that is open or being opened; 0 for none. */
  private int held;

  /** Whether the last word has not had all its consequences yet. */
  private boolean isBusy = true;

  private boolean isStopped;

  /**
   * @param onNews runs on the loop when the seats or the feature level have changed
   */
  public LocalSeat(NodeAccess node, Replica replica, Runnable onNews) {
    this.onNews = onNews;
    this.node = node;
    this.replica = replica;
    this.file = new SealedFile(node.seams().disk(), "", FILE);
  }

  /** Finds what was known before this start, opens the replica if there is one, and listens. */
  public void start() {
    new LoopServer(node.seams().loop(), node.seams().server())
        .bind(SeatMessages.METHOD, this::hear);
    node.seams().fileLoop().execute(this::recall);
  }

  /** The newest incarnation of the controller that this node knows. */
  public GroupId group() {
    return groupOf(told);
  }

  /** Whether a replica is being opened or deleted. */
  public boolean isBusy() {
    return isBusy;
  }

  /** Nothing begins any more. */
  public void stop() {
    isStopped = true;
  }

  /**
   * Client addresses of other nodes that hold the controller or know who does: those it was told of
   * first, then those in its configuration.
   */
  public List<String> controllers() {
    LinkedHashSet<String> addresses = new LinkedHashSet<>();
    for (NodeAddress holder :
        known.map(seats -> seats.members().nodes()).orElse(node.identity().controllers())) {
      addresses.add(node.find(holder.node()).orElse(holder).client());
    }
    addresses.addAll(node.config().controllers());
    addresses.remove(node.config().clientAddress());
    return List.copyOf(addresses);
  }

  private void recall() {
    try {
      node.seams().disk().dirSync("");
      Optional<byte[]> bytes = file.read();
      if (bytes.isEmpty() && file.exists()) {
        throw new DiskException.Broken("the file " + FILE + " is damaged");
      }
      SeatsRecord record = SeatsRecord.parseFrom(bytes.orElse(new byte[0]));
      node.seams().loop().execute(() -> recalled(record));
    } catch (InvalidProtocolBufferException impossible) {
      throw new AssertionError("a sealed file does not parse", impossible);
    } catch (DiskException failure) {
      node.seams().loop().execute(() -> replica.unreadable(failure));
    }
  }

  private void recalled(SeatsRecord record) {
    int level = record.getSeats().getFeatureLevel();
    if (level > node.config().featureLevel()) {
      node.listener().failed(tooNew(level));
      return;
    }
    if (record.hasSeats()) {
      learn(record.getSeats());
      // SAFETY lost-seats-stay-lost: of a replica whose files are being deleted some may be gone
      if (record.getHeld()) {
        open(specOf(numberIn(known.orElseThrow())), told.getShards());
      } else {
        leave();
      }
    } else if (!node.identity().controllers().isEmpty()) {
      Identity born = node.identity();
      // SAFETY seats-count-from-birth: an earlier word would delete a replica that may have voted,
      // and a later one bring it back under the same number
      believe(SeatsRequest.newBuilder().setVersion(born.seats()).build());
      open(specOf(ReplicaNumber.of(born.node(), born.admission())), born.shards());
    } else {
      isBusy = false;
    }
  }

  private String tooNew(int level) {
    return String.format(
        Locale.ROOT,
        "the cluster uses feature level %d, and this release understands %d: install a newer one",
        level,
        node.config().featureLevel());
  }

  private void hear(Call call, RpcReply reply) throws InvalidProtocolBufferException {
    SeatsRequest request = SeatsRequest.parseFrom(call.request());
    Seats seats = SeatMessages.decode(request);
    // SAFETY old-seats-are-void: heard late, a word would bring a deleted replica back without its
    // votes
    boolean isNews = seats.version() > told.getVersion();
    if (!request.getCluster().equals(node.identity().cluster())) {
      reply.fail(
          new RpcFailure(
              RpcFailure.Code.INVALID_ARGUMENT,
              "this node belongs to cluster " + node.identity().cluster()));
    } else if (!isNews && request.getRebuild() != 0 && request.getRebuild() != told.getRebuild()) {
      // Two runs with one incarnation would give its replicas different first states.
      reply.fail(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, "another rebuild came first"));
    } else if (!isNews) {
      reply.answer(SeatsResponse.getDefaultInstance().toByteString());
    } else if (isBusy || isStopped) {
      reply.fail(new RpcFailure(RpcFailure.Code.BUSY, "the last change is not over yet"));
    } else {
      isBusy = true;
      // SAFETY seats-begin-empty: a replica of another number has promised nothing of what is here
      boolean isStaying = held != 0 && held == numberIn(seats) && group().equals(groupOf(request));
      node.seams().fileLoop().execute(() -> remember(request, isStaying, reply));
    }
  }

  private void remember(SeatsRequest request, boolean isStaying, RpcReply reply) {
    try {
      write(request, isStaying);
      node.seams().loop().execute(() -> remembered(request, isStaying, reply));
    } catch (DiskException failure) {
      node.seams().loop().execute(() -> forgotten(reply));
    }
  }

  private void forgotten(RpcReply reply) {
    isBusy = false;
    reply.fail(new RpcFailure(RpcFailure.Code.UNAVAILABLE, "the disk does not take it"));
  }

  private void remembered(SeatsRequest request, boolean isStaying, RpcReply reply) {
    learn(request);
    onNews.run();
    reply.answer(SeatsResponse.getDefaultInstance().toByteString());
    if (isStaying) {
      isBusy = false;
    } else {
      leave();
    }
  }

  private void learn(SeatsRequest request) {
    try {
      believe(request);
      known = Optional.of(SeatMessages.decode(request));
      known.get().members().nodes().forEach(node::learn);
      node.level().learn(request.getFeatureLevel());
      node.learn(node.self());
    } catch (InvalidProtocolBufferException impossible) {
      throw new AssertionError("it was understood before", impossible);
    }
  }

  private void believe(SeatsRequest request) {
    told = request;
    node.level().learnRebuilds(group().incarnation() - Seats.INCARNATION);
  }

  private static GroupId groupOf(SeatsRequest seats) {
    return new GroupId(Seats.GID, Seats.incarnationOf(seats.getVersion()));
  }

  /** Files go first, the log after them, as with every replica that goes. */
  private void leave() {
    List<GroupId> logs =
        Stream.concat(node.host().groups().stream(), node.host().unopened().stream())
            .filter(group -> group.gid() == Seats.GID)
            .toList();
    if (held != 0) {
      held = 0;
      replica.close();
      logs.forEach(node.host()::close);
    }
    node.seams().fileLoop().execute(() -> deleteFiles(logs));
  }

  private void deleteFiles(List<GroupId> logs) {
    try {
      SeatFiles.deleteAll(node.seams().disk());
      node.seams().loop().execute(() -> forget(logs));
    } catch (DiskException failure) {
      again(() -> deleteFiles(logs));
    }
  }

  private void forget(List<GroupId> logs) {
    if (isStopped || node.host().isLatched()) {
      return;
    }
    if (logs.isEmpty()) {
      arrive();
    } else {
      node.host().forget(logs.get(0), () -> forget(logs.subList(1, logs.size())));
    }
  }

  /** Nothing is left of a replica that was here before. */
  private void arrive() {
    int number = numberIn(known.orElseThrow());
    if (number == 0) {
      isBusy = false;
    } else {
      SeatsRequest seats = told;
      node.seams().fileLoop().execute(() -> take(number, seats));
    }
  }

  private void take(int number, SeatsRequest seats) {
    try {
      if (!seats.getState().isEmpty()) {
        SeatFiles.seed(node.seams().disk(), groupOf(seats), seats);
      }
      write(seats.toBuilder().clearState().build(), true);
      node.seams().loop().execute(() -> open(specOf(number), seats.getShards()));
    } catch (DiskException failure) {
      again(() -> take(number, seats));
    }
  }

  private void open(GroupSpec spec, int shards) {
    if (!isStopped) {
      held = ReplicaNumber.of(node.identity().node(), spec.admission());
      replica.open(spec, shards, () -> isBusy = false);
      node.introduction().run();
    }
  }

  /** Only first voters know who the members are; whoever comes later hears it from a leader. */
  private GroupSpec specOf(int number) {
    int admission = ReplicaNumber.admission(number);
    List<Integer> first = node.identity().controllers().stream().map(NodeAddress::node).toList();
    List<Integer> others =
        known.stream()
            .flatMap(seats -> seats.members().replicas().stream())
            .filter(other -> other != number)
            .toList();
    return new GroupSpec(
        group(), admission, admission == 0 ? Membership.of(first) : Membership.NONE, 0, others);
  }

  private int numberIn(Seats seats) {
    return seats.members().replicaOn(node.self()).orElse(0);
  }

  private void write(SeatsRequest seats, boolean isHeld) throws DiskException {
    file.write(SeatsRecord.newBuilder().setSeats(seats).setHeld(isHeld).build().toByteArray());
  }

  /** A disk may recover, and nothing is lost meanwhile. */
  private void again(Runnable onFileLoop) {
    node.seams()
        .loop()
        .schedule(
            RETRY_NANOS,
            () -> {
              if (!isStopped) {
                node.seams().fileLoop().execute(onFileLoop);
              }
            });
  }
}
