package io.flotilla.base.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.flotilla.base.check.Check;
import java.lang.reflect.Field;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One call of the client port, as its callers, its handler and the check of rights know it. The
 * constants are in {@link InternalApi} and in the client's {@code PublicApi}.
 *
 * @param name the full gRPC name, such as {@code flotilla.v1.Kv/Get}
 * @param isRepeatable whether a caller may send a request again that may have had its effect
 */
public record Method<Q extends MessageLite, R extends MessageLite>(
    String name, Parser<Q> requests, Parser<R> responses, Right right, boolean isRepeatable) {
  /** This method for a request that changes nothing. */
  public Method<Q, R> asRepeatable() {
    return new Method<>(name, requests, responses, right, true);
  }

  /** The request in {@code bytes}, for code that looks at it on its way; empty if malformed. */
  public Optional<Q> requestIn(ByteString bytes) {
    try {
      return Optional.of(requests.parseFrom(bytes));
    } catch (InvalidProtocolBufferException malformed) {
      return Optional.empty();
    }
  }

  /** By name, the constants of the interfaces inside {@code apis}. */
  public static SortedMap<String, Method<?, ?>> declaredIn(Class<?>... apis) {
    TreeMap<String, Method<?, ?>> all = new TreeMap<>();
    for (Class<?> api : apis) {
      for (Class<?> service : api.getClasses()) {
        for (Field constant : service.getFields()) {
          Method<?, ?> method = valueOf(constant);
          Check.that(all.put(method.name, method) == null, "%s is declared twice", method.name);
        }
      }
    }
    return all;
  }

  private static Method<?, ?> valueOf(Field constant) {
    try {
      return (Method<?, ?>) constant.get(null);
    } catch (IllegalAccessException hidden) {
      throw new LinkageError("a method's constant must be public", hidden);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
