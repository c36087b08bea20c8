package io.flotilla.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Names the keys of a load: a prefix and a number with leading zeros, of one length. Immutable. */
public final class KeyNames {
  /** Keeps a load away from other keys. It leaves 9 digits in a key of the default length. */
  public static final String PREFIX = "_bench/";

  private static final byte[] PREFIX_BYTES = PREFIX.getBytes(StandardCharsets.US_ASCII);
  private static final int SCANNED_DIGITS = 2;

  private final int keyBytes;

  public KeyNames(int keyBytes) {
    this.keyBytes = keyBytes;
  }

  /** A key whose number needs more digits gets longer, so that keys stay unique. */
  public ByteString key(long number) {
    byte[] name =
        Arrays.copyOf(PREFIX_BYTES, Math.max(keyBytes, PREFIX_BYTES.length + digits(number)));
    long rest = number;
    for (int at = name.length - 1; at >= PREFIX_BYTES.length; at--) {
      name[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return UnsafeByteOperations.unsafeWrap(name);
  }

  /** The prefix that a key shares with up to 99 neighbours. */
  ByteString neighbourhood(long number) {
    ByteString key = key(number);
    return key.substring(0, Math.max(PREFIX_BYTES.length, key.size() - SCANNED_DIGITS));
  }

  private static int digits(long number) {
    int digits = 1;
    for (long rest = number / 10; rest > 0; rest /= 10) {
      digits++;
    }
    return digits;
  }
}
