package io.flotilla.base.shard;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The key of one page of a large collection. It starts with {@link #MARK}, so the pages of a shard
 * lie together and apart from other keys. It ends with two bytes that bring it into its head's
 * slot. Keys are stored, so their form must never change. Pure; any thread.
 *
 * @param head the key of the collection
 * @param id what the head's value starts with; see {@link CollectionRows}
 * @param number from 1 for a page, and 0 for the {@link #claim}
 */
public record PageKey(ByteString head, long id, long number) {
  /** No text starts so. The slash lets the filters of files rule out shards without pages. */
  public static final ByteString MARK = latin1("\u00ffflotilla-page\u00ff/");

  /** The lowest key above those of all pages. */
  public static final ByteString END = latin1("\u00ffflotilla-page\u00ff0");

  /** How much longer the key of a page is than that of its head. */
  public static final int EXTRA_BYTES = 51;

  private static final int DIGITS = 16;
  private static final int CORRECTION_BYTES = 2;
  private static final HexFormat HEX = HexFormat.of();

  /** Whether {@code key} is reserved for pages. */
  public static boolean is(ByteString key) {
    // Scans ask this of every key, so most must end at the first byte.
    return !key.isEmpty() && key.byteAt(0) == MARK.byteAt(0) && key.startsWith(MARK);
  }

  /** The parts of a key that {@link #bytes} has made; empty for any other. */
  public static Optional<PageKey> parse(ByteString key) {
    if (!is(key) || key.size() <= EXTRA_BYTES) {
      return Optional.empty();
    }
    int end = key.size() - CORRECTION_BYTES;
    String digits = key.substring(end - 2 * DIGITS, end).toString(StandardCharsets.ISO_8859_1);
    if (!digits.chars().allMatch(HexFormat::isHexDigit)) {
      return Optional.empty();
    }
    PageKey page =
        new PageKey(
            key.substring(MARK.size(), MARK.size() + key.size() - EXTRA_BYTES),
            HexFormat.fromHexDigitsToLong(digits, 0, DIGITS),
            HexFormat.fromHexDigitsToLong(digits, DIGITS, 2 * DIGITS));
    return Optional.of(page).filter(parsed -> parsed.bytes().equals(key));
  }

  /**
   * The key that rights and prefixes go by: the head for a page, and the heads' prefix for a prefix
   * of pages. Any other key stands for itself.
   */
  public static ByteString ownerOf(ByteString key) {
    return is(key) ? parse(key).map(PageKey::head).orElse(key.substring(MARK.size())) : key;
  }

  /** The prefix of the pages of all collections whose keys start with {@code prefix}. */
  public static ByteString below(ByteString prefix) {
    return MARK.concat(prefix);
  }

  /** The stored key. */
  public ByteString bytes() {
    ByteString start = prefix().concat(latin1(HEX.toHexDigits(number)));
    return ByteString.copyFrom(KeySlot.completed(start, KeySlot.slot(head)).toByteArray());
  }

  /** The prefix of all pages of this collection. */
  public ByteString prefix() {
    return below(head).concat(latin1("\u00ff" + HEX.toHexDigits(id)));
  }

  /** A bound above all pages of this collection. */
  public ByteString end() {
    return prefix().concat(latin1("g"));
  }

  /** The row that keeps the sweeper from this collection's pages until their head is written. */
  public PageKey claim() {
    return new PageKey(head, id, 0);
  }

  /** Whether this is the key of a {@link #claim}. */
  public boolean isClaim() {
    return number == 0;
  }

  private static ByteString latin1(String text) {
    return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
  }
}
