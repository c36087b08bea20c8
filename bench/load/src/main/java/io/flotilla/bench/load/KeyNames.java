package io.flotilla.bench.load;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Names the keys of a load: a prefix and a number with leading zeros, of one length. Immutable.
 *
 * <p>An insert must not meet a key of an earlier measurement, or of a copy of the benchmark that
 * runs beside it. So inserted keys count their hundreds in letters, from a random start.
 */
public final class KeyNames {
  /** Keeps a load away from other keys. It leaves 9 digits in a key of the default length. */
  public static final String PREFIX = "_bench/";

  /** The keys of a neighbourhood, which is the most that a scan reads. */
  static final int NEIGHBOURS = 100;

  private static final byte[] PREFIX_BYTES = PREFIX.getBytes(StandardCharsets.US_ASCII);
  private static final int SCANNED_DIGITS = 2;
  private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final int LETTERS = 7;
  private static final long STARTS = LongMath.pow(ALPHABET.length(), LETTERS) / 2;

  private final int keyBytes;
  private final long loaded;
  private final long firstHundred;

  /** Names only loaded keys. */
  public KeyNames(int keyBytes) {
    this(keyBytes, Long.MAX_VALUE, 0);
  }

  /** The numbers after the loaded keys get names that no other instance is likely to give. */
  KeyNames(LoadConfig load, RandomGenerator random) {
    this(load.keyBytes(), load.keys(), random.nextLong(STARTS));
  }

  private KeyNames(int keyBytes, long loaded, long firstHundred) {
    this.keyBytes = keyBytes;
    this.loaded = loaded;
    this.firstHundred = firstHundred;
  }

  /** The length of the longest key that a load writes. */
  public static int longest(LoadConfig load) {
    long last = load.workload().has(Step.INSERT) ? load.keys() : load.keys() - 1L;
    return new KeyNames(load.keyBytes(), load.keys(), 0).key(last).size();
  }

  /** A key whose number needs more digits gets longer, so that keys stay unique. */
  public ByteString key(long number) {
    return UnsafeByteOperations.unsafeWrap(
        number < loaded ? padded(number, digits(number)) : inserted(number - loaded));
  }

  private byte[] inserted(long number) {
    byte[] name = padded(number % NEIGHBOURS, LETTERS + SCANNED_DIGITS);
    long rest = firstHundred + number / NEIGHBOURS;
    for (int letter = 1; letter <= LETTERS; letter++) {
      name[name.length - SCANNED_DIGITS - letter] =
          (byte) ALPHABET.charAt((int) (rest % ALPHABET.length()));
      rest /= ALPHABET.length();
    }
    return name;
  }

  private byte[] padded(long number, int digitsMin) {
    byte[] name = Arrays.copyOf(PREFIX_BYTES, Math.max(keyBytes, PREFIX_BYTES.length + digitsMin));
    long rest = number;
    for (int at = name.length - 1; at >= PREFIX_BYTES.length; at--) {
      name[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return name;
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
