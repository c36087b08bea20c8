package io.flotilla.bench.simulation.copies.mirror;

import static io.flotilla.bench.simulation.scene.TransactionScene.A;
import static io.flotilla.bench.simulation.scene.TransactionScene.B;
import static io.flotilla.bench.simulation.scene.TransactionScene.C;
import static io.flotilla.bench.simulation.scene.TransactionScene.LEFT;
import static io.flotilla.bench.simulation.scene.TransactionScene.RIGHT;
import static io.flotilla.bench.simulation.scene.TransactionScene.appendTo;
import static io.flotilla.bench.simulation.scene.TransactionScene.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.scene.TransactionScene;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.reserve.Standing;
import io.flotilla.client.reserve.VersionFloor;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservedRow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reserved cluster has one writer, and its versions stay above their floor. */
@Tag("slow")
final class ReservationTest {
  private static final long FLOOR = VersionFloor.above(5, 3, 1_800_000_000_000L);

  private final TransactionScene world = new TransactionScene();
  private final Scene scene = world.scene;
  private final FlotillaClient client = world.client;

  ReservationTest() {
    scene.cluster().awaitLatestLevel();
  }

  @Test
  void refusesOtherWritersAlsoAfterMovesAndRestarts() {
    scene.await(client.put(C, bytes("before")));
    scene.moveTo(2, RIGHT);
    ReservedWriter writer = reserve(0);
    scene.await(writer.write(List.of(row(A, "copied"))));
    scene.await(writer.putNote(3, bytes("staged")));
    scene.moveTo(2, LEFT);
    scene.nodes(1, 6).forEach(node -> node.crash(false));
    IntStream.rangeClosed(1, 6).forEach(scene::restart);

    assertRefused(client.put(C, bytes("x")), "is a standby");
    assertRefused(client.increment(B, 1), "is a standby");
    assertRefused(client.grantLease(A, Duration.ofSeconds(9)), "is a standby");
    assertRefused(client.transact(appendTo("x", A, C)), "is a standby");
    assertRefused(client.transact(appendTo("x", A, B)), "is a standby");
    assertThat(world.text(A)).isEqualTo("copied");
    assertThat(scene.await(writer.note(3))).contains(bytes("staged"));
    assertThat(scene.await(client.count(Range.all()))).isEqualTo(2);

    scene.await(writer.release(0));
    world.run(appendTo("!", A, B));
    assertThat(world.text(A)).isEqualTo("copied!");
  }

  @Test
  void aNewerWriterAndTheReleaseFenceTheOldOne() {
    ReservedWriter old = reserve(0);
    ReservedWriter newer = reserve(0);
    Standing beforeRelease = look();

    assertRefused(old.write(List.of(row(A, "old"))), "taken the cluster over");
    assertRefused(old.reserve(Purpose.STANDBY, 0), "taken the cluster over");
    scene.await(newer.release(0));
    assertRefused(newer.write(List.of(row(A, "late"))), "taken the cluster over");
    assertRefused(
        client.reservations().reserve(beforeRelease, Purpose.STANDBY, 0), "taken the cluster over");
    assertThat(look().purpose()).isEmpty();
    assertThat(world.text(A)).isEmpty();
  }

  @Test
  void aCommittedTransactionIsAppliedBeforeItsShardIsReserved() {
    Standing seen = look();
    world.separateGroups();
    world.run(appendTo("x", A, B));
    CompletableFuture<ReservedWriter> writer =
        client.reservations().reserve(seen, Purpose.RESTORE, 0);
    scene.pass(TransactionScene.SECOND);
    assertThat(writer).isNotDone();

    world.simulation.network().heal();
    scene.await(writer);
    assertThat(look().rows()).isEqualTo(2);
    assertRefused(client.delete(A), "is being restored");
  }

  @Test
  void aWatchSeesTheFloorAsAGap() {
    Watch watch = scene.await(client.watch(WatchSpec.prefix(ByteString.EMPTY)));
    ReservedWriter writer = reserve(FLOOR);
    scene.await(writer.write(List.of(row(A, "copied"))));
    scene.await(writer.release(2 * FLOOR));

    assertThat(version(A)).isEqualTo(FLOOR + 1);
    scene.await(client.put(A, bytes("new")));
    assertThat(version(A)).isEqualTo(2 * FLOOR + 1);
    assertThatThrownBy(() -> scene.await(watch.next()))
        .cause()
        .hasFieldOrPropertyWithValue("code", FlotillaException.Code.TOO_OLD);
  }

  private long version(ByteString key) {
    return scene.await(client.getVersioned(key)).orElseThrow().version();
  }

  private Standing look() {
    return scene.await(client.reservations().look());
  }

  private ReservedWriter reserve(long floor) {
    return scene.await(client.reservations().reserve(look(), Purpose.STANDBY, floor));
  }

  private void assertRefused(CompletableFuture<?> call, String why) {
    assertThatThrownBy(() -> scene.await(call))
        .cause()
        .hasFieldOrPropertyWithValue("code", FlotillaException.Code.RESERVED)
        .hasMessageContaining(why);
  }

  private static ReservedRow row(ByteString key, String value) {
    return ReservedRow.newBuilder().setKey(key).setValue(bytes(value)).build();
  }
}
