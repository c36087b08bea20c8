package io.flotilla.client.watch;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Internal;
import io.flotilla.v1.KeyEvent;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * What a key held before a change: a value, none, or something that was <i>not kept</i>. The last
 * is no empty {@link Optional}, because a consumer would take that for a key that was absent.
 */
public final class Previous<V> {
  private static final Previous<ByteString> NOT_KEPT = notKept();

  private final boolean isKept;
  private final Optional<V> value;

  private Previous(boolean isKept, Optional<V> value) {
    this.isKept = isKept;
    this.value = value;
  }

  /** The key had this value. */
  public static <V> Previous<V> of(V value) {
    return new Previous<>(true, Optional.of(value));
  }

  /** The key was absent. */
  public static <V> Previous<V> none() {
    return new Previous<>(true, Optional.empty());
  }

  /** The change does not tell what the key held. */
  public static <V> Previous<V> notKept() {
    return new Previous<>(false, Optional.empty());
  }

  /** What a message says. A state of a later release counts as not kept. */
  @Internal
  public static Previous<ByteString> in(KeyEvent event) {
    return switch (event.getPreviousState()) {
      case KEPT -> of(event.getPreviousValue());
      case NONE -> none();
      case NOT_KEPT, UNRECOGNIZED -> NOT_KEPT;
    };
  }

  /** Whether {@link #value} is known. It never is without {@code withPrevious()} on the spec. */
  public boolean isKept() {
    return isKept;
  }

  /**
   * The whole value; empty if the key was absent.
   *
   * @throws FlotillaException TOO_OLD if it was not kept. As after a gap in the history, the
   *     consumer must then read the keys again
   */
  public Optional<V> value() {
    if (!isKept) {
      throw new FlotillaException(
          FlotillaException.Code.TOO_OLD,
          "the previous value was not kept, or not asked for with withPrevious()");
    }
    return value;
  }

  /** The same with a converted value, if there is one. */
  public <T> Previous<T> map(Function<? super V, ? extends T> convert) {
    return new Previous<>(isKept, value.map(each -> Objects.requireNonNull(convert.apply(each))));
  }

  /** The memory that the value of {@code previous} takes. */
  @Internal
  public static int bytesOf(Previous<ByteString> previous) {
    return previous.value.orElse(ByteString.EMPTY).size();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Previous<?> that && isKept == that.isKept && value.equals(that.value);
  }

  @Override
  public int hashCode() {
    return Objects.hash(isKept, value);
  }

  @Override
  public String toString() {
    return isKept ? value.map(each -> "was " + each).orElse("none") : "not kept";
  }
}
