package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.Range;
import io.flotilla.client.request.StrayBounds;
import io.flotilla.deploy.command.ByteEscapes;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.ScanRequest;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that select keys. */
final class RangeOptions {
  @Option(names = "--prefix", paramLabel = "P", description = "Only keys that start with P.")
  private String prefix = "";

  @Option(names = "--from", paramLabel = "A", description = "Start of the range, inclusive.")
  private String from = "";

  @Option(names = "--to", paramLabel = "B", description = "End of the range, exclusive.")
  private String to = "";

  /** A read takes an end above the prefix for the prefix's own end, and warns. */
  Range range(Shell shell) {
    Range range =
        Range.prefix(Arguments.key(prefix)).from(Arguments.key(from)).to(Arguments.key(to));
    boolean endsBeyond = StrayBounds.isBeyond(range.request().getTo(), range.request().getPrefix());
    Range read = endsBeyond ? range.to(ByteString.EMPTY) : range;
    Optional<String> problem = disorder(range).or(() -> strayBound(read));
    if (problem.isPresent()) {
      throw CommandFailure.usage("%s", problem.get());
    }
    strayBound(range).ifPresent(shell::warn);
    return read;
  }

  /** Gives a hint at why the range has no keys, if there is one. */
  void explainEmpty(Shell shell) {
    Arguments.warnOfPattern(prefix, shell);
  }

  /** Says so if the bounds are in the wrong order. */
  static Optional<String> disorder(Range range) {
    ScanRequest keys = range.request();
    return !keys.getTo().isEmpty() && KeyOrder.compare(keys.getFrom(), keys.getTo()) > 0
        ? Optional.of("--from is above --to; it is the lower bound in either direction")
        : Optional.empty();
  }

  /** Names a bound that lacks the prefix. */
  static Optional<String> strayBound(Range range) {
    ScanRequest keys = range.request();
    return stray("--from", keys.getFrom(), keys.getPrefix())
        .or(() -> stray("--to", keys.getTo(), keys.getPrefix()));
  }

  private static Optional<String> stray(String option, ByteString bound, ByteString prefix) {
    return !StrayBounds.isOutside(bound, prefix)
        ? Optional.empty()
        : Optional.of(
            option
                + " is outside --prefix; a bound is a whole key, as in '"
                + ByteEscapes.escaped(prefix.concat(bound))
                + "'");
  }
}
