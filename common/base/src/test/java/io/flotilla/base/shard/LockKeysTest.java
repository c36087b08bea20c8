package io.flotilla.base.shard;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which keys are those of locks, and which prefixes ask for them. */
final class LockKeysTest {
  private static final String RELEASED = "report/{lock-c84c5534}/7";

  @Test
  void theKeysAreThoseOfTheFirstReleaseWithLocks() {
    assertThat(LockKeys.prefixOf("report").toStringUtf8() + "7").isEqualTo(RELEASED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "{t}/ä😀", "\0", "a/{lock", RELEASED})
  void aKeyOfAnyNameIsKnownAndItsQueueAsksForIt(String name) {
    ByteString queue = LockKeys.prefixOf(name);
    assertThat(LockKeys.is(queue.concat(copyFromUtf8("9007199254740993")))).isTrue();
    assertThat(LockKeys.areAskedFor(queue)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "7",
        "}/7",
        "/{lock-0}/7",
        "report/{lock}/7",
        "report/{lock-1}/7",
        "report/{lock-C84C5534}/7",
        "report/{lock-c84c5534}/",
        "report/{lock-c84c5534}-7",
        "report/{lock-c84c5534}/a7",
        "report/{lock-c84c5534}/7/8",
        "my-report/{lock-c84c5534}/7"
      })
  void aKeyThatOnlyLooksAlikeIsTheApplications(String key) {
    assertThat(LockKeys.is(copyFromUtf8(key))).isFalse();
  }

  @Test
  void aPrefixAsksFromTheWordLockOn() {
    for (int size = 0; size <= RELEASED.length(); size++) {
      ByteString prefix = copyFromUtf8(RELEASED.substring(0, size));
      assertThat(LockKeys.areAskedFor(prefix)).isEqualTo(size >= "report/{lock".length());
    }
    assertThat(LockKeys.areAskedFor(copyFromUtf8("a/{lockers}/"))).isFalse();
  }
}
