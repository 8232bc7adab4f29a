package kontiki.pki.ca;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.pki.ca.internal.x509.CertificateChecks;
import kontiki.pki.ca.internal.x509.SubjectIdentity;

/**
 * Signs text with a certificate's key, and verifies such signatures. A signature includes its
 * certificate chain, so a verifier needs only the CA. Stateless and thread-safe.
 */
public final class SignedText {
  private static final String SEPARATOR = ".";

  private SignedText() {}

  /** Returns the prefix of all signatures made with this certificate. */
  public static String signaturePrefix(Path certificate) throws IOException {
    return Pem.certificates(Files.readString(certificate), certificate.toString()).stream()
            .map(SignedText::der)
            .map(Base64.getEncoder()::encodeToString)
            .collect(Collectors.joining(","))
        + SEPARATOR;
  }

  /**
   * Signs a text. The signature consists of letters, digits and {@code +/=.,}.
   *
   * @param certificate a PEM file with the certificate, optionally followed by its issuers
   * @param key a PEM file with the key
   * @throws PkiException if the certificate or key cannot be used
   */
  public static String sign(String text, Path certificate, Path key) throws IOException {
    X509Certificate leaf =
        Pem.certificates(Files.readString(certificate), certificate.toString()).getFirst();
    PrivateKey privateKey = Pem.privateKey(Files.readString(key), key.toString());
    if (!Pem.matches(leaf, privateKey)) {
      throw new PkiException(key + ": does not match " + certificate);
    }
    try {
      Signature signature = Signature.getInstance(algorithm(privateKey));
      signature.initSign(privateKey);
      signature.update(text.getBytes(StandardCharsets.UTF_8));
      return signaturePrefix(certificate) + Base64.getEncoder().encodeToString(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new PkiException(key + ": cannot sign: " + e.getMessage(), e);
    }
  }

  /**
   * Verifies a signature and returns the common name of the signer.
   *
   * @param caFile a PEM file with the trusted CAs; the CRL file next to it also applies
   * @throws PkiException if verification fails; the message says why
   */
  public static String verify(String text, String signature, Path caFile, Instant now)
      throws IOException {
    List<X509Certificate> cas = Pem.certificates(Files.readString(caFile), caFile.toString());
    try {
      List<X509Certificate> chain = chain(signature);
      X509Certificate leaf = chain.getFirst();
      Optional<String> chainError = CertificateChecks.chainError(chain, cas, now);
      if (chainError.isPresent()) {
        throw new PkiException("its certificate is not trusted: " + chainError.get());
      }
      if (Revocations.revoked(Revocations.of(caFile, cas), leaf).isPresent()) {
        throw new PkiException("its certificate was revoked");
      }
      Signature verifier = Signature.getInstance(algorithm(leaf.getPublicKey()));
      verifier.initVerify(leaf.getPublicKey());
      verifier.update(text.getBytes(StandardCharsets.UTF_8));
      String value = signature.substring(signature.indexOf(SEPARATOR) + 1);
      if (!verifier.verify(Base64.getDecoder().decode(value))) {
        throw new PkiException("it does not match the signed text");
      }
      return SubjectIdentity.of(leaf).name();
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new PkiException("it is malformed: " + e.getMessage(), e);
    }
  }

  /** Returns when the first certificate of a verified signature expires. */
  public static Instant expiry(String signature) {
    return chain(signature).stream()
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  private static List<X509Certificate> chain(String signature) {
    int separatorIndex = signature.indexOf(SEPARATOR);
    if (separatorIndex < 0) {
      throw new PkiException("it does not include a certificate");
    }
    return Arrays.stream(signature.substring(0, separatorIndex).split(","))
        .map(SignedText::certificate)
        .toList();
  }

  private static String algorithm(Key key) {
    return switch (key.getAlgorithm()) {
      case "EC" -> "SHA256withECDSA";
      case "RSA" -> "SHA256withRSA";
      default -> key.getAlgorithm();
    };
  }

  private static byte[] der(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (GeneralSecurityException e) {
      throw new PkiException("cannot encode " + certificate.getSubjectX500Principal(), e);
    }
  }

  private static X509Certificate certificate(String base64) {
    return Pem.certificates(
            "-----BEGIN CERTIFICATE-----\n" + base64 + "\n-----END CERTIFICATE-----\n",
            "the signature")
        .getFirst();
  }
}
