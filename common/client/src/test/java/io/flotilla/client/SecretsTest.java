package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.v1.PasswordHash;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SecretsTest {
  @Test
  @Tag("slow")
  void aPasswordIsCheckedWithTheStoredRounds() {
    ByteString password = ByteString.copyFromUtf8("hunter22");
    PasswordHash raised = Secrets.hashPassword(password, 210_001, new SplittableRandom(1));

    assertThat(Secrets.matches(password, raised)).isTrue();
    assertThat(Secrets.matches(password, raised.toBuilder().setIterations(210_000).build()))
        .isFalse();
  }

  @Test
  void aShortPasswordStillLogsIn() {
    assertThat(Secrets.basic("a", ByteString.copyFromUtf8("b"))).isEqualTo("Basic YTpi");
  }
}
