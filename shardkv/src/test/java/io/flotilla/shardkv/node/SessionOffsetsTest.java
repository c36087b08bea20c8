package io.flotilla.shardkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.rules.command.OpId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SessionOffsetsTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1024, 1025})
  void noOffsetIsIssuedTwiceAndEachShowsItsUser(int beforeUsers) {
    SessionOffsets offsets = new SessionOffsets();
    Set<Integer> issued = new TreeSet<>();
    for (int i = 0; i < beforeUsers; i++) {
      issued.add(offsets.next(0));
    }
    assertThat(offsets.hasNext(1)).isEqualTo(beforeUsers <= 1024);
    for (int user : List.of(1, 2, 1000, 0)) {
      for (int i = 0; i < 2000 && offsets.hasNext(user); i++) {
        int offset = offsets.next(user);
        assertThat(issued.add(offset)).isTrue();
        assertThat(user).isIn(0, OpId.userOf(offset));
      }
    }
  }
}
