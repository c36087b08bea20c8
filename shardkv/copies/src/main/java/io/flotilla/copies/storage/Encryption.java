package io.flotilla.copies.storage;

import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.crypto.tink.subtle.Hkdf;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;

/**
 * Tink's streaming encryption AES256_GCM_HKDF_4KB. It derives a key for each file, and notices a
 * changed, reordered or missing segment. It also authenticates the file's name.
 */
final class Encryption {
  static final int ID_BYTES = 8;

  private static final String HKDF = "HmacSha256";
  private static final int SEGMENT_BYTES = 4096;

  private final AesGcmHkdfStreaming cipher;
  private final byte[] id;

  Encryption(byte[] key) {
    try {
      cipher = new AesGcmHkdfStreaming(key, HKDF, Encoding.KEY_BYTES, SEGMENT_BYTES, 0);
      id = Hkdf.computeHkdf(HKDF, key, new byte[0], bytes("flotilla key id"), ID_BYTES);
    } catch (GeneralSecurityException unsupported) {
      throw new IllegalStateException(unsupported);
    }
  }

  /** Tells a wrong key from a damaged file. */
  byte[] id() {
    return id.clone();
  }

  OutputStream encrypt(OutputStream out, String name) throws IOException {
    try {
      return cipher.newEncryptingStream(out, bytes(name));
    } catch (GeneralSecurityException unsupported) {
      throw new IllegalStateException(unsupported);
    }
  }

  InputStream decrypt(InputStream in, String name) throws IOException {
    try {
      return cipher.newDecryptingStream(in, bytes(name));
    } catch (GeneralSecurityException unsupported) {
      throw new IllegalStateException(unsupported);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
