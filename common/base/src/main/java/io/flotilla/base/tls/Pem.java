package io.flotilla.base.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Reads and checks PEM files. A file may hold certificates, a key and other text in any order.
 * Every method throws {@link TlsFileException}.
 */
public final class Pem {
  private static final int FILE_BYTES_MAX = 1 << 20;

  /** A key as PEM, base64 or hex, which a message must not repeat. */
  private static final Pattern KEY_TEXT = Pattern.compile("-----BEGIN|[A-Za-z0-9+=]{40}");

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
  private static final String CONVERT =
      "it is not PEM in plain ASCII; 'openssl x509' and 'openssl pkey' convert DER,"
          + " and 'openssl pkcs12 -nodes' converts PKCS #12";

  private record Block(String label, String body) {
    byte[] bytes() {
      return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
    }
  }

  private Pem() {}

  /** The certificates in a file; at least one. */
  public static List<X509Certificate> certificates(Path file) {
    List<Block> blocks = blocks(file);
    List<X509Certificate> found = new ArrayList<>();
    try {
      CertificateFactory parser = CertificateFactory.getInstance("X.509");
      for (Block block : blocks) {
        if (block.label().endsWith("CERTIFICATE") || block.label().equals("PKCS7")) {
          parser
              .generateCertificates(new ByteArrayInputStream(block.bytes()))
              .forEach(each -> found.add((X509Certificate) each));
        }
      }
    } catch (CertificateException | IllegalArgumentException malformed) {
      throw new TlsFileException(
          file, "has a damaged certificate at position " + (found.size() + 1));
    }
    if (found.isEmpty()) {
      throw new TlsFileException(file, "is not a certificate: " + contentOf(blocks));
    }
    return List.copyOf(found);
  }

  /** Checks that a certificate chain leads to one of {@code authorities}. */
  public static X509TrustManager trustIn(List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate authority : authorities) {
      store.setCertificateEntry(Integer.toString(store.size()), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  /** The private key in a file that other users cannot read. */
  public static PrivateKey key(Path file) {
    List<Block> blocks = blocks(file);
    Block block =
        blocks.stream()
            .filter(each -> each.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() ->
                new TlsFileException(
                    file, "is not a key in PKCS #8, PKCS #1 or SEC1: " + contentOf(blocks)));
    if (block.label().startsWith("ENCRYPTED") || block.body().contains("ENCRYPTED\n")) {
      throw new TlsFileException(
          file, "is an encrypted key; 'openssl pkey -in FILE -out NEW' removes the passphrase");
    }
    try {
      PrivateKey key = PrivateKeys.decode(block.label(), block.bytes());
      if (isOpenToAll(file)) {
        throw new TlsFileException(
            file,
            "is a private key that every user can read; run chmod 600 on it,"
                + " or mount it with mode 0440");
      }
      return key;
    } catch (GeneralSecurityException | IllegalArgumentException unknown) {
      throw new TlsFileException(
          file, "is damaged, or a key of another type such as Ed25519; " + PrivateKeys.ADVICE);
    } catch (IOException failure) {
      throw unreadable(file, failure);
    }
  }

  /**
   * Whether every user of the host can read the secret in {@code file}. Its group may, because
   * Kubernetes grants access that way. A mounted Secret may have any mode, because only its pod
   * sees it: the kubelet keeps its files in a folder whose name starts with two dots.
   */
  public static boolean isOpenToAll(Path file) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    return view != null
        && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ)
        && !file.toRealPath().toString().matches(".*/\\.\\.[0-9][0-9_.]*/.+");
  }

  /** Requires that the certificate from {@code file} is valid now. */
  public static void requireCurrent(Path file, X509Certificate certificate) {
    Optional<String> defect = defectInTime(certificate);
    if (defect.isPresent()) {
      throw new TlsFileException(file, defect.get());
    }
  }

  /** Requires that the key from {@code file} belongs to the certificate. */
  public static void requirePair(Path file, PrivateKey key, X509Certificate certificate) {
    if (!isPair(key, certificate)) {
      throw new TlsFileException(
          file, "is not the key of the certificate " + certificate.getSubjectX500Principal());
    }
  }

  /** The JDK's name of the algorithm that signs with {@code key}. */
  public static String signatureAlgorithm(PrivateKey key) {
    return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
  }

  /** Why the certificate is not valid now, as the end of a sentence about it. */
  static Optional<String> defectInTime(X509Certificate certificate) {
    try {
      certificate.checkValidity();
      return Optional.empty();
    } catch (CertificateExpiredException expired) {
      return Optional.of("expired at " + certificate.getNotAfter().toInstant());
    } catch (CertificateNotYetValidException early) {
      return Optional.of(
          "is not valid before " + certificate.getNotBefore().toInstant() + "; check the clock");
    }
  }

  static boolean isPair(PrivateKey key, X509Certificate certificate) {
    try {
      Signature signature = Signature.getInstance(signatureAlgorithm(key));
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      return signature.verify(signed);
    } catch (GeneralSecurityException otherAlgorithm) {
      return false;
    }
  }

  private static String contentOf(List<Block> blocks) {
    return blocks.isEmpty()
        ? CONVERT
        : "it holds only "
            + String.join(", ", blocks.stream().map(Block::label).distinct().toList());
  }

  private static List<Block> blocks(Path file) {
    String text = read(file);
    if (text.isBlank()) {
      throw new TlsFileException(file, "is empty");
    }
    List<Block> blocks = new ArrayList<>();
    for (Matcher begin = BEGIN.matcher(text); begin.find(); ) {
      int end = text.indexOf("-----", begin.end());
      // A half-written CA file must not count as one with fewer authorities.
      if (!text.startsWith("-----END " + begin.group(1), end)) {
        throw new TlsFileException(file, "is cut off: its " + begin.group(1) + " has no END line");
      }
      blocks.add(new Block(begin.group(1), text.substring(begin.end(), end)));
    }
    return blocks;
  }

  private static String read(Path file) {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new TlsFileException(file, "is not a regular file");
    }
    try (var in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new TlsFileException(file, "is above 1 MiB, too large for a certificate or key");
      }

      return new String(bytes, StandardCharsets.ISO_8859_1).replace("\r", "");
    } catch (IOException failure) {
      throw unreadable(file, failure);
    }
  }

  private static TlsFileException unreadable(Path file, IOException failure) {
    if (KEY_TEXT.matcher(file.toString()).find()) {
      return new TlsFileException(
          "a TLS file cannot be read, and its name looks like a key; give the path of a file");
    }
    if (failure instanceof NoSuchFileException) {
      return new TlsFileException(file, "does not exist");
    }
    String reason =
        failure instanceof AccessDeniedException ? "permission denied" : failure.getMessage();
    return new TlsFileException(file, "cannot be read: " + reason);
  }
}
