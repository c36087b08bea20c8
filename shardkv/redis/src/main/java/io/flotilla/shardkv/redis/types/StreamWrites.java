package io.flotilla.shardkv.redis.types;

import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/** XADD, XTRIM and XDEL. An instance has the options that the first two share. Pure. */
final class StreamWrites {
  private final Request request;

  /** The index of the first word that is no option. */
  private int next = 2;

  private boolean creates = true;

  /** How many of the oldest entries MAXLEN or MINID does not want. */
  private Optional<ToLongFunction<OpenStream>> excess = Optional.empty();

  private boolean isApproximate;
  private OptionalLong limit = OptionalLong.empty();

  private StreamWrites(Request request, boolean adds) {
    this.request = request;
    for (; next < request.size(); next++) {
      String option = request.keyword(next);
      boolean hasArgument = next + 1 < request.size();
      if (hasArgument && (option.equals("maxlen") || option.equals("minid"))) {
        readThreshold(option.equals("maxlen"));
      } else if (hasArgument && option.equals("limit")) {
        limit = OptionalLong.of(notNegative("LIMIT"));
      } else if (adds && option.equals("nomkstream")) {
        creates = false;
      } else {
        Arguments.require(adds);
        break;
      }
    }
  }

  private void readThreshold(boolean isLength) {
    require(excess.isEmpty(), "MAXLEN and MINID options at the same time are not compatible");
    if (next + 2 < request.size() && List.of("~", "=").contains(request.text(next + 1))) {
      isApproximate = request.text(++next).equals("~");
    }
    if (isLength) {
      long length = notNegative("MAXLEN");
      excess = Optional.of(stream -> Math.max(0, stream.map.size() - length));
    } else {
      EntryId least = EntryId.parse(request.text(++next), 0);
      excess = Optional.of(stream -> stream.before(least));
    }
  }

  private long notNegative(String option) {
    long number = Arguments.integer(request, ++next);
    if (number < 0) {
      throw new CommandError("The " + option + " argument must be >= 0.");
    }
    return number;
  }

  private void checkOptions(boolean adds) {
    require(
        excess.isPresent() || limit.orElse(0) == 0,
        "LIMIT cannot be used without specifying a trimming strategy");
    require(excess.isPresent() || adds, "XTRIM must be called with a trimming strategy");
    require(isApproximate || limit.isEmpty(), "LIMIT cannot be used without the special ~ option");
  }

  private static void require(boolean holds, String error) {
    if (!holds) {
      throw new CommandError("syntax error, " + error);
    }
  }

  static Reply xadd(Request request, Rows rows) {
    StreamWrites options = new StreamWrites(request, /* adds= */ true);
    String text = options.next < request.size() ? request.text(options.next) : "*";
    boolean isWhole = !text.equals("*") && !text.endsWith("-*");
    // Any clock will do, because the last id is the floor. That of the shard would cost a read.
    EntryId wanted =
        text.equals("*")
            ? new EntryId(rows.nodeMillis(), 0)
            : EntryId.parse(isWhole ? text : text.substring(0, text.length() - 1) + "0", 0);
    options.checkOptions(/* adds= */ true);
    int words = request.size() - options.next - 1;
    if (words < 2 || words % 2 != 0) {
      throw CommandError.arity("xadd");
    } else if (isWhole && wanted.equals(EntryId.MIN)) {
      throw new CommandError("The ID specified in XADD must be greater than 0-0");
    }
    OpenStream stream = OpenStream.at(request.word(1), rows);
    if (!stream.exists() && !options.creates) {
      return Reply.NIL;
    }
    EntryId id = idAfter(stream.lastId(), wanted, text.equals("*"), isWhole);
    stream.add(new OpenStream.Entry(id, Arguments.from(request, options.next + 1)));
    options.trim(stream);
    return Reply.of(id.text());
  }

  /** The wanted id, or else the next one, if what the client has given allows that. */
  private static EntryId idAfter(EntryId last, EntryId wanted, boolean isFree, boolean isWhole) {
    if (last.equals(EntryId.MAX)) {
      throw new CommandError(
          "The stream has exhausted the last possible ID, unable to add more items");
    } else if (wanted.isAfter(last)) {
      return wanted;
    } else if (isFree || (!isWhole && last.next().millis() == wanted.millis())) {
      return last.next();
    }
    throw new CommandError(
        "The ID specified in XADD is equal or smaller than the target stream top item");
  }

  static Reply xtrim(Request request, Rows rows) {
    StreamWrites options = new StreamWrites(request, /* adds= */ false);
    options.checkOptions(/* adds= */ false);
    return Reply.of(options.trim(OpenStream.at(request.word(1), rows)));
  }

  /** A limit may cut a leaf, or else one below the size of a leaf would never remove anything. */
  private long trim(OpenStream stream) {
    long unwanted = excess.map(of -> of.applyAsLong(stream)).orElse(0L);
    long count = isApproximate ? stream.map.leafStart(unwanted) : unwanted;
    count = limit.orElse(0) > 0 ? Math.min(count, limit.getAsLong()) : count;
    stream.map.removeRange(0, count);
    return count;
  }

  static Reply xdel(Request request, Rows rows) {
    OpenStream stream = OpenStream.at(request.word(1), rows);
    int removed = 0;
    for (int i = 2; i < request.size() && stream.exists(); i++) {
      removed += stream.map.remove(EntryId.parse(request.text(i), 0).key()).isPresent() ? 1 : 0;
    }
    return Reply.of(removed);
  }
}
