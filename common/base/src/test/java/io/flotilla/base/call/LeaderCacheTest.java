package io.flotilla.base.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The choice of the next member to call in a remote group. */
class LeaderCacheTest {
  private static final GroupMembers GROUP =
      new GroupMembers(
          4,
          1,
          IntStream.of(11, 12, 13)
              .mapToObj(node -> new NodeAddress(node, node, "client" + node, "peer" + node))
              .toList());

  private final LeaderCache leaders = new LeaderCache();

  @Test
  void aDeadMemberIsNotAskedForEver() {
    assertThat(asked()).isEqualTo(11);
    leaders.failed(GROUP, 11);
    assertThat(asked()).isEqualTo(12);
    leaders.failed(GROUP, 12);
    assertThat(asked()).isEqualTo(13);
    leaders.failed(GROUP, 13);
    assertThat(asked()).isEqualTo(11);
  }

  @Test
  void repeatedFailuresOfOneMemberAdvanceTheChoiceOnce() {
    leaders.failed(GROUP, 11);
    leaders.failed(GROUP, 11);
    assertThat(asked()).isEqualTo(12);
  }

  @Test
  void hintedLeaderIsCalledAndRemembered() {
    leaders.led(GROUP, 13);
    assertThat(List.of(asked(), asked())).containsExactly(13, 13);
  }

  @Test
  void aLeaderThatIsNoMemberIsNotAsked() {
    leaders.led(GROUP, 99);
    assertThat(asked()).isEqualTo(11);
  }

  private int asked() {
    return leaders.guess(GROUP).node();
  }
}
