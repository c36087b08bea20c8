package io.flotilla.shardctrler.users;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.Optional;

/** Reads an {@code Authorization} header of the scheme Basic. */
public final class BasicHeader {
  private static final String SCHEME = "Basic ";

  private BasicHeader() {}

  /** {@code NAME:PASSWORD}, which is a secret; empty for any other header. */
  public static Optional<ByteString> pairOf(String header) {
    if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return Optional.empty();
    }
    try {
      byte[] pair = Base64.getDecoder().decode(header.substring(SCHEME.length()).strip());
      return Optional.of(ByteString.copyFrom(pair));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }
}
