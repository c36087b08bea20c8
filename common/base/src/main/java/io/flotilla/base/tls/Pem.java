package io.flotilla.base.tls;

import io.grpc.util.CertificateUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;

/** Reads and checks PEM files. Every method throws {@link TlsFileException}. */
public final class Pem {
  private static final int FILE_BYTES_MAX = 1 << 20;

  private Pem() {}

  /** The certificates in a file; at least one. */
  public static List<X509Certificate> certificates(Path file) {
    try {
      List<X509Certificate> found = List.of(CertificateUtils.getX509Certificates(read(file)));
      if (found.isEmpty()) {
        throw new TlsFileException(file, "holds no certificate");
      }
      return found;
    } catch (CertificateException malformed) {
      throw new TlsFileException(file, "is not a certificate in PEM format");
    }
  }

  /** The private key in a file that other users cannot read. */
  public static PrivateKey key(Path file) {
    try {
      PrivateKey key = CertificateUtils.getPrivateKey(read(file));
      // The group may read it: Kubernetes grants access to a mounted secret that way.
      PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
      if (view != null
          && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ)) {
        throw new TlsFileException(
            file, "is a private key that every user can read; run chmod 600 on it");
      }
      return key;
    } catch (IOException | GeneralSecurityException | IllegalArgumentException malformed) {
      throw new TlsFileException(
          file,
          "is not an unencrypted EC or RSA key in PKCS #8 PEM format;"
              + " 'openssl pkcs8 -topk8 -nocrypt' converts other formats");
    }
  }

  /** Requires that the certificate from {@code file} is valid now. */
  public static void requireCurrent(Path file, X509Certificate certificate) {
    try {
      certificate.checkValidity();
    } catch (CertificateExpiredException expired) {
      throw new TlsFileException(file, "expired at " + certificate.getNotAfter().toInstant());
    } catch (CertificateNotYetValidException early) {
      throw new TlsFileException(
          file,
          "is not valid before " + certificate.getNotBefore().toInstant() + "; check the clock");
    }
  }

  /** Requires that the key from {@code file} belongs to the certificate. */
  public static void requirePair(Path file, PrivateKey key, X509Certificate certificate) {
    if (!isPair(key, certificate.getPublicKey())) {
      throw new TlsFileException(
          file, "is not the key of the certificate " + certificate.getSubjectX500Principal());
    }
  }

  /** The JDK's name of the algorithm that signs with {@code key}. */
  public static String signatureAlgorithm(PrivateKey key) {
    return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
  }

  private static boolean isPair(PrivateKey key, PublicKey certified) {
    try {
      Signature signature = Signature.getInstance(signatureAlgorithm(key));
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(certified);
      return signature.verify(signed);
    } catch (GeneralSecurityException otherAlgorithm) {
      return false;
    }
  }

  private static InputStream read(Path file) {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new TlsFileException(file, "is not a regular file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new TlsFileException(file, "is above 1 MiB, too large for a certificate or key");
      }
      // Editors add byte order marks, indentation and blank lines, which the parsers refuse.
      String text =
          new String(bytes, StandardCharsets.UTF_8)
              .replace("\ufeff", "")
              .lines()
              .map(String::strip)
              .filter(line -> !line.isEmpty())
              .collect(Collectors.joining("\n"));
      return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchFileException missing) {
      throw new TlsFileException(file, "does not exist");
    } catch (AccessDeniedException denied) {
      throw new TlsFileException(file, "cannot be read: permission denied");
    } catch (IOException failure) {
      throw new TlsFileException(file, "cannot be read: " + failure.getMessage());
    }
  }
}
