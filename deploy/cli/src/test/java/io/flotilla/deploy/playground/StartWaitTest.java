package io.flotilla.deploy.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.deploy.command.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StartWaitTest {
  private final List<String> told = new ArrayList<>();
  private String end = "";

  @Test
  void waitsAsLongAsTheServersLive() {
    int[] asked = {0};
    startOf(1, 2).until("all is well", () -> ++asked[0] == 5);
    assertThat(asked[0]).isEqualTo(5);
    assertThat(told).isEmpty();
  }

  @Test
  void failsWhenAServerExits() {
    assertThatThrownBy(() ->
            startOf(1, 2)
                .until(
                    "all is well",
                    () -> {
                      end = "node 2 ended with code 2: no disk";
                      return false;
                    }))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("no disk");
  }

  private StartWait startOf(Integer... nodes) {
    return new StartWait(new Processes(), List.of(nodes), told::add);
  }

  /** Fake servers, of which node 2 may have exited. */
  private final class Processes implements Servers {
    @Override
    public void start(int node) {}

    @Override
    public String endOf(int node) {
      return node == 2 ? end : "";
    }

    @Override
    public void kill(int node) {}

    @Override
    public List<Long> pids() {
      return List.of();
    }

    @Override
    public void close() {}
  }
}
