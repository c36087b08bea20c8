package io.flotilla.client;

import static io.flotilla.client.request.Requests.invalid;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.flotilla.v1.PasswordHash;
import io.flotilla.v1.UserToken;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Hashes passwords and tokens, and writes them as {@code authorization} headers. Any thread. */
public final class Secrets {
  /** The shortest password that can be set. Shorter ones that are stored still log in. */
  public static final int NEW_PASSWORD_BYTES_MIN = 6;

  /** The default and least number of rounds of a password's hash. */
  public static final int ROUNDS_MIN = 210_000;

  /** The most rounds. A node checks one password at a time, so this bounds the wait of others. */
  public static final int ROUNDS_MAX = 2_100_000;

  /** The longest password. Its header must fit a node's limit. */
  public static final int PASSWORD_BYTES_MAX = 1024;

  /** The valid names of users, as a message. */
  public static final String NAME_RULE =
      "a user name has at most 59 letters, digits and . _ @ -, and starts with a letter or digit";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,58}");
  private static final int SALT_BYTES = 16;
  private static final int HASH_BYTES = 32;
  private static final int ID_BYTES = 4;
  private static final long YEAR_10000_MILLIS = 253_402_300_800_000L;

  private Secrets() {}

  /** Whether {@code name} follows {@link #NAME_RULE}. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Hashes a password with a new salt from a secure generator. Slow on purpose. */
  public static PasswordHash hashPassword(ByteString password, RandomGenerator secure) {
    return hashPassword(password, ROUNDS_MIN, secure);
  }

  /** The same with more rounds. */
  public static PasswordHash hashPassword(ByteString password, int rounds, RandomGenerator secure) {
    if (password.size() < NEW_PASSWORD_BYTES_MIN || password.size() > PASSWORD_BYTES_MAX) {
      throw invalid(
          "a new password has " + NEW_PASSWORD_BYTES_MIN + " to " + PASSWORD_BYTES_MAX + " bytes");
    }
    if (!isRounds(rounds)) {
      throw invalid("a password's hash has " + ROUNDS_MIN + " to " + ROUNDS_MAX + " rounds");
    }
    ByteString salt = ByteString.copyFrom(draw(SALT_BYTES, secure));
    return PasswordHash.newBuilder()
        .setSalt(salt)
        .setIterations(rounds)
        .setHash(ByteString.copyFrom(derive(password, salt, rounds)))
        .build();
  }

  /** Whether {@code stored} is the hash of {@code password}. Equally slow if it is empty. */
  public static boolean matches(ByteString password, PasswordHash stored) {
    ByteString salt =
        stored.getSalt().isEmpty() ? ByteString.copyFrom(new byte[SALT_BYTES]) : stored.getSalt();
    int rounds = isRounds(stored.getIterations()) ? stored.getIterations() : ROUNDS_MIN;
    return MessageDigest.isEqual(derive(password, salt, rounds), stored.getHash().toByteArray());
  }

  /** Whether the hash has the parameters that nodes verify. */
  public static boolean isWellFormed(PasswordHash hash) {
    return isRounds(hash.getIterations())
        && hash.getSalt().size() == SALT_BYTES
        && hash.getHash().size() == HASH_BYTES;
  }

  /** Whether the token has an id, a hash and a lifetime. */
  public static boolean isWellFormed(UserToken token) {
    return token.getId().matches("[0-9a-f]{8}")
        && token.getHash().size() == HASH_BYTES
        && token.getIssuedMillis() >= 0
        && token.getIssuedMillis() < token.getExpiresMillis()
        && token.getExpiresMillis() < YEAR_10000_MILLIS;
  }

  /**
   * A new token from a secure generator. The cluster accepts it once it has its {@link #describe
   * description}.
   */
  public static String newToken(RandomGenerator secure) {
    return "flt_" + HexFormat.of().formatHex(draw(HASH_BYTES, secure));
  }

  /** What the cluster stores of a token. */
  public static UserToken describe(String token, Instant now, Duration lifetime) {
    ByteString hash = digest(token);
    return UserToken.newBuilder()
        .setId(HexFormat.of().formatHex(hash.toByteArray(), 0, ID_BYTES))
        .setHash(hash)
        .setIssuedMillis(now.toEpochMilli())
        .setExpiresMillis(now.plus(lifetime).toEpochMilli())
        .build();
  }

  /** SHA-256. A token is random, so a fast hash protects it. */
  public static ByteString digest(String text) {
    return ByteString.copyFrom(Hashing.sha256().hashString(text, StandardCharsets.UTF_8).asBytes());
  }

  /** The header for a password. */
  public static String basic(String user, ByteString password) {
    if (!isName(user)) {
      throw invalid(NAME_RULE);
    }
    if (password.isEmpty() || password.size() > PASSWORD_BYTES_MAX) {
      throw invalid("a password has 1 to " + PASSWORD_BYTES_MAX + " bytes");
    }
    return "Basic "
        + Base64.getEncoder()
            .encodeToString(ByteString.copyFromUtf8(user + ":").concat(password).toByteArray());
  }

  /** The header for a token. */
  public static String bearer(String token) {
    if (!token.strip().matches("[A-Za-z0-9._~+/=-]{1,1024}")) {
      throw invalid("the token is malformed; it is the one word that 'ctl user token' prints");
    }
    return "Bearer " + token.strip();
  }

  /**
   * The JDK takes characters, and HMAC ignores trailing zero bytes. Base64 keeps all passwords
   * distinct.
   */
  private static byte[] derive(ByteString password, ByteString salt, int rounds) {
    char[] text = Base64.getEncoder().encodeToString(password.toByteArray()).toCharArray();
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
          .generateSecret(new PBEKeySpec(text, salt.toByteArray(), rounds, HASH_BYTES * Byte.SIZE))
          .getEncoded();
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java runtime has no PBKDF2", missing);
    }
  }

  private static boolean isRounds(int rounds) {
    return rounds >= ROUNDS_MIN && rounds <= ROUNDS_MAX;
  }

  private static byte[] draw(int count, RandomGenerator secure) {
    byte[] bytes = new byte[count];
    secure.nextBytes(bytes);
    return bytes;
  }
}
