package io.flotilla.client.watch;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.flotilla.base.check.Crc;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.request.Requests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The fields of a token and their text, as docs/formats/watch-token.md describes it. */
final class TokenText {
  private static final String MAGIC = "w1";

  /** The bits above these change only when a shard is recovered, so neighbours share them. */
  private static final int LOW_BITS = 40;

  private static final int HAS_RUN = 1;
  private static final int HAS_HIGH = 2;
  private static final int FLAG_BITS = 2;
  private static final int ENTRY_BYTES_MAX = 24;

  final int cluster;
  final int firstShard;
  final long[] positions;

  /** The era of each position, or 0. */
  final int[] eras;

  TokenText(int cluster, int firstShard, long[] positions, int[] eras) {
    this.cluster = cluster;
    this.firstShard = firstShard;
    this.positions = positions;
    this.eras = eras;
  }

  String encode() {
    byte[] bytes = new byte[(positions.length + 1) * ENTRY_BYTES_MAX];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeFixed32NoTag(cluster);
      out.writeUInt32NoTag(firstShard);
      out.writeUInt32NoTag(positions.length);
      writePositions(out);
      if (Arrays.stream(eras).anyMatch(era -> era != 0)) {
        writeEras(out);
      }
      out.writeFixed32NoTag(Crc.of(bytes, out.getTotalBytesWritten()));
    } catch (IOException overflow) {
      throw new UncheckedIOException(overflow);
    }
    return MAGIC
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(Arrays.copyOf(bytes, out.getTotalBytesWritten()));
  }

  private void writePositions(CodedOutputStream out) throws IOException {
    long high = 0;
    for (int at = 0; at < positions.length; ) {
      int run = 1;
      while (at + run < positions.length && positions[at + run] == positions[at]) {
        run++;
      }
      boolean hasHigh = positions[at] >>> LOW_BITS != high;
      high = positions[at] >>> LOW_BITS;
      long low = positions[at] - (high << LOW_BITS);
      out.writeUInt64NoTag((low << FLAG_BITS) | (hasHigh ? HAS_HIGH : 0) | (run > 1 ? HAS_RUN : 0));
      if (hasHigh) {
        out.writeUInt64NoTag(high);
      }
      if (run > 1) {
        out.writeUInt32NoTag(run);
      }
      at += run;
    }
  }

  /** The shards of a group mostly share their era, so each era is spelled only once. */
  private void writeEras(CodedOutputStream out) throws IOException {
    Map<Integer, Integer> numbers = new LinkedHashMap<>();
    for (int era : eras) {
      out.writeUInt32NoTag(numbers.getOrDefault(era, numbers.size()));
      if (numbers.putIfAbsent(era, numbers.size()) == null) {
        out.writeSFixed32NoTag(era);
      }
    }
  }

  static TokenText decode(String text) {
    require(text.startsWith(MAGIC));
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text.substring(MAGIC.length()));
      CodedInputStream in = CodedInputStream.newInstance(bytes);
      int cluster = in.readFixed32();
      int first = in.readUInt32();
      int count = in.readUInt32();
      require(first >= 0 && count > 0 && count <= KeySlot.SLOTS - first);
      long[] positions = readPositions(in, count);
      boolean hasEras = bytes.length - in.getTotalBytesRead() > Integer.BYTES;
      int[] eras = hasEras ? readEras(in, count) : new int[count];
      require(Crc.of(bytes, in.getTotalBytesRead()) == in.readFixed32() && in.isAtEnd());
      return new TokenText(cluster, first, positions, eras);
    } catch (IOException | IllegalArgumentException malformed) {
      throw damaged();
    }
  }

  private static long[] readPositions(CodedInputStream in, int count) throws IOException {
    long[] positions = new long[count];
    long high = 0;
    for (int at = 0; at < count; ) {
      long entry = in.readUInt64();
      high = (entry & HAS_HIGH) == 0 ? high : in.readUInt64();
      int run = (entry & HAS_RUN) == 0 ? 1 : in.readUInt32();
      long position = (high << LOW_BITS) | (entry >>> FLAG_BITS);
      require(run > 0 && run <= count - at && position >= 0);
      Arrays.fill(positions, at, at + run, position);
      at += run;
    }
    return positions;
  }

  private static int[] readEras(CodedInputStream in, int count) throws IOException {
    List<Integer> spelled = new ArrayList<>();
    int[] eras = new int[count];
    for (int at = 0; at < count; at++) {
      int number = in.readUInt32();
      require(number >= 0 && number <= spelled.size());
      if (number == spelled.size()) {
        spelled.add(in.readSFixed32());
      }
      eras[at] = spelled.get(number);
    }
    return eras;
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw damaged();
    }
  }

  private static FlotillaException damaged() {
    return Requests.invalid("the token is damaged or is not a watch token");
  }
}
