package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.request.Utf8;

/**
 * Converts keys or values to bytes and back. Implementations must be thread-safe.
 *
 * <pre>{@code
 * Codec<Order> json = Codec.of(mapper::writeValueAsBytes, b -> mapper.readValue(b, Order.class));
 * }</pre>
 */
public interface Codec<T> {
  /** Text in UTF-8. It refuses other bytes and broken text, because replacing them loses data. */
  Codec<String> TEXT = new PairCodec<>(Utf8::encode, PairCodec::text);

  /**
   * Numbers as decimal text, which {@link BlockingStore#increment} uses too. Keys that should sort
   * as numbers need {@link #TUPLE}.
   */
  Codec<Long> LONG =
      new PairCodec<>(
          number -> ByteString.copyFromUtf8(number.toString()),
          bytes -> Long.valueOf(bytes.toStringUtf8()));

  /** The text {@code true} or {@code false}. */
  Codec<Boolean> BOOLEAN =
      new PairCodec<>(truth -> ByteString.copyFromUtf8(truth.toString()), PairCodec::truth);

  /** Arrays, which are copied. */
  Codec<byte[]> BYTES = new PairCodec<>(ByteString::copyFrom, ByteString::toByteArray);

  /** The bytes as they are stored. */
  Codec<ByteString> BYTE_STRING = new PairCodec<>(bytes -> bytes, bytes -> bytes);

  /** Keys of several parts, which sort part by part. */
  Codec<Tuple> TUPLE = new PairCodec<>(Tuple::bytes, TupleEncoding::read);

  /** One direction of a codec. */
  @FunctionalInterface
  interface Conversion<A, B> {
    /** Converts {@code from}, or throws if it cannot. */
    B apply(A from) throws Exception;
  }

  /** A codec of two functions, such as those of a JSON mapper. */
  static <T> Codec<T> of(Conversion<T, byte[]> encode, Conversion<byte[], T> decode) {
    return new PairCodec<>(
        value -> ByteString.copyFrom(encode.apply(value)),
        bytes -> decode.apply(bytes.toByteArray()));
  }

  /** If this throws, the call fails with INVALID_ARGUMENT and changes nothing. */
  ByteString encode(T value) throws Exception;

  /** If this throws or returns null, the read fails with UNREADABLE. */
  T decode(ByteString bytes) throws Exception;
}
