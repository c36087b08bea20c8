package io.flotilla.shardkv.redis.forward;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.rpc.Access.Role;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.internal.v1.ForwardedRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A guest brings only the prefixes that its user may write. Its origin decides all else. */
final class InboundCallerTest {
  private boolean isGivenBack;

  @ParameterizedTest
  @CsvSource({
    "WRITE, own/a, false",
    "READ, own/a, false",
    "READ, other, true",
    "ADMIN, own/a, true"
  })
  void aRunThatNeedsMoreRightsGoesBack(Role role, String key, boolean goesBack) {
    ForwardedRun run = ForwardedRun.newBuilder().addWritablePrefixes(copyFromUtf8("own/")).build();
    InboundCaller guest = new InboundCaller(run, CallerMemory.UNLIMITED, () -> isGivenBack = true);

    assertThat(guest.check(role, copyFromUtf8(key)).isPresent()).isEqualTo(goesBack);
    assertThat(isGivenBack).isEqualTo(goesBack);
  }
}
