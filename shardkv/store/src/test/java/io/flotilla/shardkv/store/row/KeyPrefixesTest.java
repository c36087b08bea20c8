package io.flotilla.shardkv.store.row;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored filters depend on these answers. */
final class KeyPrefixesTest {
  @ParameterizedTest
  @CsvSource({
    "user/7/, user/7/",
    "user:7:ord, user:7:",
    "user-7., ''",
    "{a}b, ''",
    "////////////, ////////",
    "1ab##1cd##, 1ab##1cd##",
    "1ab##2x#######, 1ab##2x##",
    "1ab#, ''"
  })
  void aPrefixUsesItsLongestPartThatEndsAtASeparator(String prefix, String part) {
    assertThat(KeyPrefixes.of(KeyRange.ofPrefix(withZeros(prefix)))).isEqualTo(withZeros(part));
  }

  @ParameterizedTest
  @CsvSource({
    "a/b/1, a/b/2, a/b/",
    "a/b/1, a/b0, a/b/",
    "a/b/1, a/b00, a/",
    "a/b/1, '', ''",
    "a, a/b, ''"
  })
  void aRangeUsesWhatItsBoundsShare(String from, String to, String part) {
    assertThat(KeyPrefixes.of(new KeyRange(bytes(from), bytes(to)))).isEqualTo(bytes(part));
  }

  private static ByteString withZeros(String text) {
    return bytes(text.replace('#', '\0'));
  }
}
