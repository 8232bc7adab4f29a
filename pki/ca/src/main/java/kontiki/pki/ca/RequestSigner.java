package kontiki.pki.ca;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * Signs CSRs with a CA on disk. The CA is read for each request, so a rotation takes effect
 * immediately. Thread-safe.
 */
public final class RequestSigner {
  private final Path certificate;
  private final Path key;

  public RequestSigner(Path certificate, Path key) {
    this.certificate = certificate;
    this.key = key;
  }

  /**
   * Issues a certificate with the requested subject and SANs.
   *
   * @param usages Kubernetes usage names, such as {@code client auth}
   * @param life the validity period, capped at the CA's expiry
   * @return the certificate as PEM
   * @throws PkiException if the CA cannot be used, or a usage is unknown
   */
  public String sign(
      CertificateRequest request, Collection<String> usages, Duration life, Instant now) {
    try {
      PrivateKey own = Pem.privateKey(PkiFiles.read(key), key.toString());
      List<X509Certificate> bundle =
          Pem.certificates(PkiFiles.read(certificate), certificate.toString());
      // During a CA rotation, the file contains both CAs.
      X509Certificate signer =
          bundle.stream()
              .filter(one -> Pem.matches(one, own))
              .findFirst()
              .orElseThrow(() -> new PkiException(key + ": does not match " + certificate));
      CertificateAuthority authority = new CertificateAuthority(signer, own);
      return Pem.encode(authority.issue(request, KeyUsages.of(usages), life, now));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
