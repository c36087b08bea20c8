package io.flotilla.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.SplittableRandom;

/** Unique values of given sizes: {@code client.counter} with padding that does not compress. */
final class Values {
  /** The padding starts at one of so many places in {@link #letters}. */
  private static final int STARTS = 1 << 20;

  private static final long SPREAD = 0x9e3779b97f4a7c15L;

  private final byte[] letters;
  private final ValueSizes sizes;

  Values(ValueSizes sizes) {
    this.sizes = sizes;
    byte[] noise = new byte[STARTS + sizes.max()];
    new SplittableRandom(1).nextBytes(noise);
    this.letters = Base64.getEncoder().encode(noise);
  }

  ByteString value(long client, long counter) {
    byte[] name = (client + "." + counter + ".").getBytes(StandardCharsets.ISO_8859_1);
    int valueBytes = size(client, counter);
    byte[] value = Arrays.copyOf(name, valueBytes);
    if (name.length < valueBytes) {
      int start = (int) (((client + counter) * SPREAD) >>> Integer.SIZE) & (STARTS - 1);
      System.arraycopy(letters, start, value, name.length, valueBytes - name.length);
    }
    return UnsafeByteOperations.unsafeWrap(value);
  }

  private int size(long client, long counter) {
    return sizes.min() == sizes.max()
        ? sizes.min()
        : new SplittableRandom(client * SPREAD + counter).nextInt(sizes.min(), sizes.max() + 1);
  }
}
