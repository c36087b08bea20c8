package io.flotilla.shardkv.redis.pages;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** The row at a collection's key. */
final class HeadTest {
  @Test
  void aRowMayBeAPartOfALargerArray() {
    ByteString row = Head.empty(Kind.LIST).encode();
    ByteString part = ByteString.copyFromUtf8("header").concat(row).substring(6);

    assertThat(Head.decode(part).encode()).isEqualTo(row);
  }
}
