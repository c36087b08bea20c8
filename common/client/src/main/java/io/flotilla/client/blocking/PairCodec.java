package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;

/** A codec of two functions. */
record PairCodec<T>(Conversion<T, ByteString> encoder, Conversion<ByteString, T> decoder)
    implements Codec<T> {
  @Override
  public ByteString encode(T value) throws Exception {
    return encoder.apply(value);
  }

  @Override
  public T decode(ByteString bytes) throws Exception {
    return decoder.apply(bytes);
  }

  static String text(ByteString bytes) {
    if (!bytes.isValidUtf8()) {
      throw new IllegalArgumentException("the bytes are not UTF-8");
    }
    return bytes.toStringUtf8();
  }

  static Boolean truth(ByteString bytes) {
    return switch (bytes.toStringUtf8()) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException("it is neither true nor false");
    };
  }
}
