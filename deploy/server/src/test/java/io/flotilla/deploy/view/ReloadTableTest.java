package io.flotilla.deploy.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.internal.v1.ReloadSettingsResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReloadTableTest {
  @Test
  void equalOutcomesShareARowAndEveryOtherNodeIsNamed() throws IOException {
    ReloadTable table = new ReloadTable();
    table.reloaded(ReloadSettingsResponse.newBuilder().addNodes(1).addNodes(1001).build());
    table.reloaded(ReloadSettingsResponse.newBuilder().addNodes(2).build());
    table.failed(List.of(3), new RpcFailure(RpcFailure.Code.UNIMPLEMENTED, "no such call"));
    table.failed(List.of(4), new RpcFailure(RpcFailure.Code.NO_ANSWER, "timed out"));
    table.unreachable(5, "db5:7101");

    ByteArrayOutputStream out = new ByteArrayOutputStream();
    table.rows().print(new PrintStream(out, true, StandardCharsets.UTF_8), Table.Format.TABLE);

    assertThat(out.toString(StandardCharsets.UTF_8).replaceAll(" +", " ").lines())
        .containsExactly(
            "nodes result setting detail",
            "1,2,1001 unchanged",
            "3 refused no such call",
            "4 unknown timed out",
            "5 unreachable no response from db5:7101");
  }
}
