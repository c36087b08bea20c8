package io.flotilla.shardkv.redis.commands;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Refusal;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** LCS, the longest common subsequence of two values. Pure. */
final class CommonSubsequence {
  /** Of the product of the two lengths. That takes a few milliseconds. */
  private static final long CELLS_MAX = 1 << 20;

  private static final int CELL_WORK = 3;

  /** Bytes that follow each other in the subsequence and in both values. */
  private record Match(int leftFrom, int rightFrom, int length) {
    Reply reply(boolean withLength) {
      Reply left = Reply.array(Reply.of(leftFrom), Reply.of(leftFrom + length - 1L));
      Reply right = Reply.array(Reply.of(rightFrom), Reply.of(rightFrom + length - 1L));
      return withLength ? Reply.array(left, right, Reply.of(length)) : Reply.array(left, right);
    }
  }

  private CommonSubsequence() {}

  static Reply lcs(Request request, Rows rows) {
    Set<String> flags = new TreeSet<>();
    long lengthMin = 0;
    for (int i = 3; i < request.size(); i++) {
      switch (request.keyword(i)) {
        case "idx", "len", "withmatchlen" -> flags.add(request.keyword(i));
        case "minmatchlen" -> lengthMin = Arguments.integer(Arguments.operand(request, ++i));
        default -> throw CommandError.syntax();
      }
    }
    if (flags.contains("idx") && flags.contains("len")) {
      throw new CommandError("If you want both the length and indexes, please just use IDX.");
    }
    if (rows.kind(request.word(1)).or(() -> rows.kind(request.word(2))).isPresent()) {
      throw new CommandError("The specified keys must contain string values");
    }
    ByteString left = rows.valueOrEmpty(request.word(1));
    ByteString right = rows.valueOrEmpty(request.word(2));
    long cells = (long) left.size() * right.size();
    if (cells > CELLS_MAX) {
      throw CommandError.of(
          Refusal.WORK, "LCS takes two values whose lengths multiply to at most " + CELLS_MAX);
    }
    rows.charge(CELL_WORK * (cells + left.size() + right.size()));
    ByteString common = ByteString.EMPTY;
    List<Reply> shown = new ArrayList<>();
    for (Match match : matches(left.toByteArray(), right.toByteArray())) {
      common = left.substring(match.leftFrom(), match.leftFrom() + match.length()).concat(common);
      if (match.length() >= lengthMin) {
        shown.add(match.reply(flags.contains("withmatchlen")));
      }
    }
    Reply length = Reply.of(common.size());
    if (flags.contains("idx")) {
      return Reply.pairs(Reply.of("matches"), new Reply.Array(shown), Reply.of("len"), length);
    }
    return flags.contains("len") ? length : Reply.of(common);
  }

  /**
   * From the last to the first. Of equally long subsequences, it takes the one that Redis takes.
   */
  private static List<Match> matches(byte[] left, byte[] right) {
    int width = right.length + 1;
    // The shorter value has at most 1,024 bytes, so a length fits a short.
    short[] longest = new short[(left.length + 1) * width];
    for (int i = 1; i <= left.length; i++) {
      for (int j = 1, cell = i * width + 1; j < width; j++, cell++) {
        longest[cell] =
            (short)
                (left[i - 1] == right[j - 1]
                    ? longest[cell - width - 1] + 1
                    : Math.max(longest[cell - width], longest[cell - 1]));
      }
    }
    List<Match> matches = new ArrayList<>();
    for (int i = left.length, j = right.length; i > 0 && j > 0; ) {
      int length = 0;
      for (; i > 0 && j > 0 && left[i - 1] == right[j - 1]; i--, j--) {
        length++;
      }
      if (length > 0) {
        matches.add(new Match(i, j, length));
      } else if (longest[(i - 1) * width + j] > longest[i * width + j - 1]) {
        i--;
      } else {
        j--;
      }
    }
    return matches;
  }
}
