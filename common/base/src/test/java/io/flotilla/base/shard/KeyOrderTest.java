package io.flotilla.base.shard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyOrderTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "61", "ff00"})
  void keysBehindAPrefixHaveTheOrderOfAllKeys(String prefix) {
    List<ByteString> keys =
        Stream.of("ff", "0000", "", "80", "7fff", "00", "7f")
            .map(rest -> ByteString.fromHex(prefix + rest))
            .toList();

    assertThat(keys.stream().sorted(KeyOrder.behind(ByteString.fromHex(prefix))))
        .containsExactlyElementsOf(
            keys.stream().sorted(ByteString.unsignedLexicographicalComparator()).toList());
  }
}
