package io.flotilla.base.tls;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Decodes EC and RSA keys. The JDK reads only PKCS #8, which is PKCS #1 or SEC1 behind the name of
 * the algorithm, so this class adds that name. A library would add 9 MB to the client's jar.
 */
final class PrivateKeys {
  static final String ADVICE =
      "TLS needs RSA, P-256 or P-384, so get a certificate for a new key from"
          + " 'openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256'";

  private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
  private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");
  private static final byte[] P_256 = HexFormat.of().parseHex("06082a8648ce3d030107");
  private static final byte[] P_384 = HexFormat.of().parseHex("06052b81040022");
  private static final byte SEQUENCE = 0x30;
  private static final byte OCTET_STRING = 0x04;
  private static final byte LENGTH_IN_ONE_BYTE = (byte) 0x81;
  private static final byte LENGTH_IN_TWO_BYTES = (byte) 0x82;

  private PrivateKeys() {}

  /** Decodes the content of a PEM block with this label. */
  static PrivateKey decode(String label, byte[] der) throws GeneralSecurityException {
    byte[] pkcs8 =
        switch (label) {
          case "RSA PRIVATE KEY" -> wrap(der, RSA);
          case "EC PRIVATE KEY" -> wrap(der, EC, curveOf(der));
          default -> der;
        };
    try {
      return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (InvalidKeySpecException other) {
      return KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }
  }

  /** BoringSSL, which is in nodes, browsers and most gRPC clients, accepts no other signatures. */
  static boolean suitsTls(PublicKey key) {
    return key instanceof ECPublicKey
        ? names(key, P_256) || names(key, P_384)
        : key.getAlgorithm().equals("RSA");
  }

  /** An encoded public key starts with two headers of two bytes, its algorithm and its curve. */
  private static boolean names(PublicKey key, byte[] curve) {
    int at = 4 + EC.length;
    return Arrays.equals(key.getEncoded(), at, at + curve.length, curve, 0, curve.length);
  }

  /** SEC1 is a sequence of a version, the secret, and the curve in a tagged element. */
  private static byte[] curveOf(byte[] sec1) throws InvalidKeySpecException {
    try {
      int version = sec1[1] < 0 ? 2 + (sec1[1] & 0x7f) : 2;
      int secret = version + 3;
      int tagged = secret + 2 + sec1[secret + 1];
      return Arrays.copyOfRange(sec1, tagged + 2, tagged + 2 + sec1[tagged + 1]);
    } catch (IndexOutOfBoundsException cut) {
      throw new InvalidKeySpecException("the key names no curve", cut);
    }
  }

  private static byte[] wrap(byte[] key, byte[]... algorithm) {
    return element(SEQUENCE, VERSION_0, element(SEQUENCE, algorithm), element(OCTET_STRING, key));
  }

  private static byte[] element(byte tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteBuffer out = ByteBuffer.allocate(4 + length).put(tag);
    if (length > 0xff) {
      out.put(LENGTH_IN_TWO_BYTES).putShort((short) length);
    } else if (length > 0x7f) {
      out.put(LENGTH_IN_ONE_BYTE).put((byte) length);
    } else {
      out.put((byte) length);
    }
    Arrays.stream(parts).forEach(out::put);
    return Arrays.copyOf(out.array(), out.position());
  }
}
