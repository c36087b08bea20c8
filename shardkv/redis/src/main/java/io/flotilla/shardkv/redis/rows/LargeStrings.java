package io.flotilla.shardkv.redis.rows;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Refusal;

/**
 * The strings that are too large for a row. Each is stored as a collection, which is a list of its
 * pieces with its length as the first number. Pure.
 */
public final class LargeStrings {
  /** A command can read such a string and return or rewrite it within its {@link WorkLimit}. */
  public static final int BYTES_MAX = 10 << 20;

  /** Sizes count in pages, so that simulations with tiny pages meet large strings early. */
  private static final int ROW_PAGES = KeyLimits.VALUE_BYTES_MAX / PagedMap.PAGE_BYTES;

  /** Four pieces of 60 KiB fill a batch of staged pages. */
  private static final int PIECE_PAGES = 15;

  private final KnownPages known;
  private final OpenCollections collections;

  LargeStrings(KnownPages known, OpenCollections collections) {
    this.known = known;
    this.collections = collections;
  }

  /** Refuses a string that is too long even for a collection. */
  public static void checkLength(long bytes) {
    if (bytes > BYTES_MAX) {
      throw tooLong(BYTES_MAX);
    }
  }

  static CommandError tooLong(int bytesMax) {
    return CommandError.of(
        Refusal.BYTES, "string exceeds maximum allowed size (" + bytesMax + " bytes)");
  }

  boolean fitsRow(ByteString value) {
    return value.size() <= ROW_PAGES * known.cache.pageBytes();
  }

  long length(ByteString key) {
    return collections.open(key, Kind.STRING).number(0);
  }

  /** The result shares the memory of the pages. */
  ByteString read(ByteString key) {
    PagedMap pieces = collections.open(key, Kind.STRING).map();
    return ByteString.copyFrom(
        pieces.range(0, pieces.size()).stream().map(Element::value).toList());
  }

  /** Replaces whatever the key holds, without reading it. */
  void create(ByteString key, ByteString value, Deadline deadline) {
    write(key, collections.create(key, Kind.STRING, deadline), value);
  }

  /** Changes a large string that was read, and leaves the pieces alone that stay the same. */
  void change(ByteString key, ByteString value) {
    write(key, collections.open(key, Kind.STRING), value);
  }

  private void write(ByteString key, OpenCollection string, ByteString value) {
    checkLength(value.size());
    PagedMap pieces = string.map();
    int pieceBytes = PIECE_PAGES * known.cache.pageBytes();
    int rank = 0;
    for (int from = 0; from < value.size(); from += pieceBytes, rank++) {
      ByteString piece = value.substring(from, Math.min(value.size(), from + pieceBytes));
      if (rank == pieces.size()) {
        pieces.insert(rank, piece);
      } else if (!pieces.at(rank).value().equals(piece)) {
        pieces.set(rank, piece);
      }
    }
    pieces.removeRange(rank, pieces.size());
    string.setNumber(0, value.size());
    // As for a small string, writing the same bytes is a change for WATCH.
    string.replaceKey();
    collections.close(key, string);
  }
}
