package io.flotilla.deploy.certs;

import com.google.common.net.InetAddresses;
import io.flotilla.base.tls.Pem;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** Creates P-256 keys and their certificates, for one period of validity. */
final class Issuer {
  private static final int SERIAL_BITS = 127;

  private final SecureRandom random = new SecureRandom();
  private final Instant from;
  private final Instant until;

  /** A certificate and its key. */
  record Issued(X509Certificate certificate, PrivateKey key) {}

  Issuer(Instant from, Instant until) {
    this.from = from;
    this.until = until;
  }

  /** A self-signed CA. Its name is unique, so that two can be told apart during a rotation. */
  Issued authority() throws GeneralSecurityException, IOException {
    KeyPair pair = newKey();
    X500Name name = new X500Name("CN=Flotilla CA " + HexFormat.of().toHexDigits(random.nextInt()));
    X509v3CertificateBuilder draft =
        draft(name, name, pair.getPublic(), until)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
    return new Issued(sign(draft, pair.getPrivate()), pair.getPrivate());
  }

  /**
   * A client certificate, and a server certificate if there are {@code hosts}. It ends with its CA
   * at the latest.
   */
  Issued leaf(Issued ca, String commonName, List<String> hosts)
      throws GeneralSecurityException, IOException {
    KeyPair pair = newKey();
    return new Issued(certify(ca, commonName, hosts, pair.getPublic()), pair.getPrivate());
  }

  /** The certificate of {@link #leaf} for a key that exists. */
  X509Certificate certify(Issued ca, String commonName, List<String> hosts, PublicKey key)
      throws GeneralSecurityException, IOException {
    X500Name issuer = X500Name.getInstance(ca.certificate().getSubjectX500Principal().getEncoded());
    KeyPurposeId[] purposes =
        hosts.isEmpty()
            ? new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}
            : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth};
    Instant caEnd = ca.certificate().getNotAfter().toInstant();
    X509v3CertificateBuilder draft =
        draft(issuer, new X500Name("CN=" + commonName), key, caEnd.isBefore(until) ? caEnd : until)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
            .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(ca.certificate()));
    if (!hosts.isEmpty()) {
      GeneralName[] names = hosts.stream().map(Issuer::hostName).toArray(GeneralName[]::new);
      draft.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
    }
    return sign(draft, ca.key());
  }

  static String pem(String type, byte[] encoded) throws IOException {
    StringWriter text = new StringWriter();
    try (PemWriter writer = new PemWriter(text)) {
      writer.writeObject(new PemObject(type, encoded));
    }
    return text.toString();
  }

  private X509v3CertificateBuilder draft(
      X500Name issuer, X500Name subject, PublicKey key, Instant end)
      throws GeneralSecurityException, IOException {
    BigInteger serial = new BigInteger(SERIAL_BITS, random).add(BigInteger.ONE);
    return new JcaX509v3CertificateBuilder(
            issuer, serial, Date.from(from), Date.from(end), subject, key)
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
  }

  private KeyPair newKey() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), random);
    return generator.generateKeyPair();
  }

  private static GeneralName hostName(String host) {
    return new GeneralName(
        InetAddresses.isInetAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  private static X509Certificate sign(X509v3CertificateBuilder draft, PrivateKey key)
      throws GeneralSecurityException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(
              draft.build(new JcaContentSignerBuilder(Pem.signatureAlgorithm(key)).build(key)));
    } catch (OperatorCreationException unsupported) {
      throw new GeneralSecurityException(unsupported.getMessage(), unsupported);
    }
  }
}
