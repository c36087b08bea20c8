package io.flotilla.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class KeyTextTest {
  @Test
  void quotedTextStaysReadableAndOnOneLine() {
    assertThat(KeyText.quoted(ByteString.copyFromUtf8("Köln\n"))).isEqualTo("'Köln<U+000A>'");
  }

  @Test
  void quotedBinaryKeyShowsEveryByte() {
    assertThat(KeyText.quoted(ByteString.fromHex("6bff00"))).isEqualTo("'k\\xff\\x00'");
  }
}
