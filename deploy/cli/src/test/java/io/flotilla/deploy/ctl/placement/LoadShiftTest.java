package io.flotilla.deploy.ctl.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.view.Table;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.PlannedMove;
import io.flotilla.v1.RebalanceResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoadShiftTest {
  @Test
  void movedLoadIsSubtractedFromSourceAndAddedToTarget() throws IOException {
    assertThat(
            lines(List.of(group(1, 100), group(2, 900)), List.of(move(2, 1, 450), move(1, 2, 50))))
        .containsExactly(
            "group  leader  ops_min  ops_min_then  leader_then",
            "1      3       100      500           3",
            "2      3       900      500           4");
  }

  @Test
  void withoutMovesNothingChanges() throws IOException {
    assertThat(lines(List.of(group(1, 100)), List.of()))
        .contains("1      3       100      100           3");
  }

  private static List<String> lines(List<GroupStatusMessage> groups, List<PlannedMove> moves)
      throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    RebalanceResponse.Builder plan = RebalanceResponse.newBuilder().addAllMoves(moves);
    plan.addTransfersBuilder().setGid(2).setFrom(3).addTo(4);
    LoadShift.table(groups, plan.build())
        .print(new PrintStream(text, true, StandardCharsets.UTF_8), Table.Format.TABLE);
    return text.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private static GroupStatusMessage group(int gid, long operations) {
    return GroupStatusMessage.newBuilder()
        .setGid(gid)
        .setLeader(3)
        .setOperations(operations)
        .build();
  }

  private static PlannedMove move(int from, int to, long operations) {
    return PlannedMove.newBuilder().setFrom(from).setTo(to).setOperations(operations).build();
  }
}
