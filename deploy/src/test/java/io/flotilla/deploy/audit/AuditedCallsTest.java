package io.flotilla.deploy.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.flotilla.base.Meter;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.Replies;
import io.flotilla.internal.v1.NodeOuterClass;
import io.flotilla.internal.v1.SeatsRequest;
import io.flotilla.shardctrler.seat.SeatMessages;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which updates of the controller's seats reach the audit log. */
final class AuditedCallsTest {
  private static final MethodDescriptor SEATS =
      NodeOuterClass.getDescriptor().findServiceByName("Node").findMethodByName("Seats");

  private final List<String> lines = new ArrayList<>();
  private final AuditedCalls calls =
      new AuditedCalls(
          new AuditLog(
              1, InstantSource.fixed(Instant.EPOCH), Meter.NONE, line -> lines.add(line.get())));

  @Test
  void bothStepsOfARebuildAreRecordedWithoutTheState() {
    send("node:2", SeatsRequest.newBuilder().setRebuild(7));
    send(
        "node:2",
        SeatsRequest.newBuilder().setVersion(9).setState(ByteString.copyFromUtf8("hashes")));

    assertThat(lines).hasSize(2);
    assertThat(lines.get(0)).contains("node:2", "Node/Seats", "rebuild: 7");
    assertThat(lines.get(1)).contains("version: 9").doesNotContain("hashes");
  }

  @Test
  void otherUpdatesAreRecordedOnlyForUsers() {
    for (String caller : List.of("", "node:2", "user:ada")) {
      send(caller, SeatsRequest.newBuilder().setVersion(9));
    }

    assertThat(lines).singleElement().asString().contains("user:ada");
  }

  private void send(String caller, SeatsRequest.Builder request) {
    calls
        .around(SEATS, (call, reply) -> reply.answer(ByteString.EMPTY))
        .handle(
            new Call(
                SeatMessages.METHOD,
                request.build().toByteString(),
                1,
                "host:1",
                new Access.Unrestricted(caller)),
            Replies.of(response -> {}, failure -> {}));
  }
}
