package io.flotilla.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import java.io.File;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Currency;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns Spring's keys into text that is the same in every process, and differs for unequal keys. A
 * string stands for itself. Any other key is a tilde and a description of its types and values.
 */
final class CacheKeys {
  private static final String MARK = "~";
  private static final int DEPTH_MAX = 32;

  /** The JDK's types whose {@code toString} is exact. Those of java.time are found by package. */
  private static final List<Class<?>> PRINTED =
      List.of(
          Long.class,
          Integer.class,
          Short.class,
          Byte.class,
          Boolean.class,
          Character.class,
          Double.class,
          Float.class,
          BigInteger.class,
          BigDecimal.class,
          UUID.class,
          URI.class,
          URL.class,
          Currency.class,
          Charset.class,
          File.class,
          Path.class,
          Class.class,
          Method.class);

  private CacheKeys() {}

  /** The text that follows {@code prefix} in the row of {@code key}. */
  static String text(String prefix, Object key) {
    String text =
        key instanceof String plain
                && !plain.startsWith(MARK)
                && UTF_8.newEncoder().canEncode(plain)
            ? plain
            : MARK + describe(key, 0);
    ByteString row = ByteString.copyFromUtf8(prefix + text);
    // Clearing the cache would spare a row that looks like a lock's.
    boolean fits = row.size() <= KeyLimits.KEY_BYTES_MAX && !LockKeys.is(row);
    return fits ? text : MARK + "#" + digest(text);
  }

  static FlotillaException refusal(Class<?> type, String reason) {
    return new FlotillaException(
        Code.INVALID_ARGUMENT,
        "a cache key cannot contain a "
            + type.getName()
            + ", because "
            + reason
            + "; use a record, or select an id as the key");
  }

  private static String describe(@Nullable Object part, int depth) {
    if (part == null) {
      return "null";
    } else if (depth > DEPTH_MAX) {
      throw refusal(part.getClass(), "it is nested more than " + DEPTH_MAX + " levels deep");
    } else if (part instanceof String text) {
      return quoted(text);
    } else if (part instanceof Enum<?> constant) {
      return constant.getDeclaringClass().getName() + "(" + constant.name() + ")";
    } else if (part instanceof List<?> list) {
      return group("", each(list.stream(), depth));
    } else if (part instanceof Set<?> set) {
      return group("Set", each(set.stream(), depth).sorted());
    } else if (part instanceof Map<?, ?> map) {
      return group("Map", each(map.entrySet().stream(), depth).sorted());
    } else if (part instanceof Map.Entry<?, ?> entry) {
      return group("Entry", each(Stream.of(entry.getKey(), entry.getValue()), depth));
    } else if (part instanceof Optional<?> optional) {
      return group("Optional", each(optional.stream(), depth));
    } else if (part.getClass().isArray()) {
      Stream<?> elements =
          IntStream.range(0, Array.getLength(part)).mapToObj(index -> Array.get(part, index));
      String kind = part instanceof Object[] ? "" : part.getClass().getComponentType().getName();
      return group(kind + "Array", each(elements, depth));
    }
    return printed(part)
        .map(text -> part.getClass().getName() + "(" + quoted(text) + ")")
        .orElseGet(() -> describeFields(part, depth));
  }

  private static String describeFields(Object part, int depth) {
    return ComparedFields.of(part).stream()
        .map(field -> field.name() + "=" + describe(field.value(), depth + 1))
        .collect(joining(",", part.getClass().getName() + "(", ")"));
  }

  /** Empty for the classes of applications, whose {@code toString} may leave anything out. */
  private static Optional<String> printed(Object part) {
    Class<?> type = part.getClass();
    if (!type.getName().startsWith("java.") && !type.getName().startsWith("sun.")) {
      return Optional.empty();
    } else if (part instanceof Date date) {
      return Optional.of(moment(date));
    } else if (part instanceof Locale locale) {
      return Optional.of(locale + " " + locale.getVariant() + " " + locale.toLanguageTag());
    } else if (part instanceof InetAddress address) {
      return Optional.of(address.getHostAddress());
    }
    boolean isExact =
        type.getPackageName().equals("java.time")
            || PRINTED.stream().anyMatch(exact -> exact.isInstance(part));
    return isExact ? Optional.of(part.toString()) : Optional.empty();
  }

  /** Only a timestamp has nanoseconds, and the other dates of java.sql have no instant. */
  @SuppressWarnings("JavaUtilDate")
  private static String moment(Date date) {
    return date.getClass().getName().equals("java.sql.Timestamp")
        ? date.toInstant().toString()
        : Long.toString(date.getTime());
  }

  private static Stream<String> each(Stream<?> parts, int depth) {
    return parts.map(part -> describe(part, depth + 1));
  }

  private static String group(String kind, Stream<String> parts) {
    return parts.collect(joining(",", kind + "[", "]"));
  }

  /** UTF-8 cannot hold half of a surrogate pair, so such a half is escaped too. */
  private static String quoted(String text) {
    return text.codePoints()
        .mapToObj(point ->
            point == '"' || point == '\\' || Character.getType(point) == Character.SURROGATE
                ? "\\u" + HexFormat.of().toHexDigits((char) point)
                : Character.toString(point))
        .collect(joining("", "\"", "\""));
  }

  private static String digest(String text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError(impossible);
    }
  }
}
