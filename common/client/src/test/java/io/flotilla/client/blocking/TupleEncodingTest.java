package io.flotilla.client.blocking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TupleEncodingTest {
  @Test
  void eachPartHasItsDocumentedBytes() throws Exception {
    assertStored(Tuple.of("a\0"), "016100ff0000");
    assertStored(Tuple.of(-1, 1), "027fffffffffffffff028000000000000001");
    assertStored(Tuple.of(ByteString.fromHex("ff00")), "03ff00ff0000");
    assertStored(Tuple.of(new UUID(1, 2)), "0400000000000000010000000000000002");
    assertStored(Tuple.of(Tuple.plainTag("é"), "b"), "057bc3a97d01620000");
    assertStored(Tuple.of(Tuple.tag("a")), "7b30313631303030307d");
  }

  @Test
  void aPlainTagThatLooksLikeAnEncodedOneStaysPlain() throws Exception {
    Tuple read = Codec.TUPLE.decode(Tuple.of(Tuple.plainTag("01610000")).bytes());

    assertThat(read.text(0)).isEqualTo("01610000");
  }

  @Test
  void aPlainTagThatWouldNotSelectItsShardIsRefused() {
    assertThatThrownBy(() -> Tuple.plainTag("")).isInstanceOf(FlotillaException.class);
    assertThatThrownBy(() -> Tuple.plainTag("a}b")).isInstanceOf(FlotillaException.class);
    assertThatThrownBy(() -> Tuple.of("a", Tuple.plainTag("b")))
        .isInstanceOf(FlotillaException.class);
  }

  private static void assertStored(Tuple tuple, String hex) throws Exception {
    assertThat(tuple.bytes()).isEqualTo(ByteString.fromHex(hex));
    assertThat(Codec.TUPLE.decode(ByteString.fromHex(hex))).isEqualTo(tuple);
  }
}
