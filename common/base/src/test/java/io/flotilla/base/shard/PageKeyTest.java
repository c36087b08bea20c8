package io.flotilla.base.shard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PageKeyTest {
  private static final ByteString HEAD = ByteString.copyFromUtf8("jobs");

  @Test
  void pageLiesInTheSlotOfItsHeadWhateverBracesThatHas() {
    SplittableRandom random = new SplittableRandom(1);
    byte[] alphabet = {'{', '}', 'a', '/', 0, -1};
    for (int i = 0; i < 20_000; i++) {
      byte[] head = new byte[i % 1_000 == 0 ? KeyLimits.KEY_BYTES_MAX : 1 + random.nextInt(6)];
      for (int at = 0; at < head.length; at++) {
        head[at] = alphabet[random.nextInt(alphabet.length)];
      }
      PageKey page = new PageKey(ByteString.copyFrom(head), random.nextLong(), random.nextInt(999));

      assertThat(KeySlot.slot(page.bytes())).as("%s", page).isEqualTo(KeySlot.slot(page.head()));
      assertThat(PageKey.parse(page.bytes())).contains(page);
      assertThat(KeyLimits.isKey(page.bytes())).isTrue();
    }
  }

  @Test
  void pagesOfOneCollectionLieTogetherInTheOrderOfTheirNumbers() {
    PageKey page = new PageKey(HEAD, 7, 9);

    assertThat(
            List.of(
                PageKey.MARK,
                page.prefix(),
                page.claim().bytes(),
                page.bytes(),
                new PageKey(HEAD, 7, 10).bytes(),
                new PageKey(HEAD, 7, Long.MAX_VALUE).bytes(),
                page.end(),
                new PageKey(HEAD, 8, 0).bytes(),
                PageKey.END))
        .isSortedAccordingTo(KeyOrder.UNSIGNED);
  }

  @Test
  void keyWithAnyByteChangedOrMissingIsNotTheSamePage() {
    PageKey page = new PageKey(HEAD, -2, 11);
    for (int at = 0; at < page.bytes().size(); at++) {
      byte[] changed = page.bytes().toByteArray();
      changed[at] ^= 0x20;

      assertThat(PageKey.parse(ByteString.copyFrom(changed))).isEmpty();
      assertThat(PageKey.parse(page.bytes().substring(0, at))).isEmpty();
    }
  }

  @Test
  void pagesAndTheirPrefixesBelongToTheirHeads() {
    assertThat(PageKey.ownerOf(new PageKey(HEAD, 1, 1).bytes())).isEqualTo(HEAD);
    assertThat(PageKey.ownerOf(PageKey.below(HEAD))).isEqualTo(HEAD);
    assertThat(PageKey.ownerOf(HEAD)).isEqualTo(HEAD);
  }

  @Test
  void headStartsWithTheIdOfItsPages() {
    ByteString value = CollectionRows.head(-5, HEAD);

    assertThat(CollectionRows.idOf(value)).isEqualTo(-5);
    assertThat(CollectionRows.rest(value)).isEqualTo(HEAD);
    assertThat(CollectionRows.idOf(HEAD)).isZero();
  }
}
