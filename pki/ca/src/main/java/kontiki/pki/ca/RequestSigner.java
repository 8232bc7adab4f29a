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
import kontiki.pki.ca.internal.files.IssuedCertificateStore;
import kontiki.pki.ca.internal.files.PkiDirectoryLock;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.ca.internal.x509.KeyUsages;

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
   * @param validity the validity period, capped at the CA's expiry
   * @return the certificate as PEM; for a server, followed by the {@link CaChain intermediate CAs}
   * @throws PkiException if the CA cannot be used, or a usage is unknown
   */
  public String sign(
      CertificateRequest request, Collection<String> usages, Duration validity, Instant now) {
    String signed = issue(request, usages, validity, now);
    keepCopy(Pem.certificates(signed, "the new certificate").getFirst(), now);
    return signed;
  }

  /** Lets {@code pki revoke} find the certificate by name, if the CA is in a PKI directory. */
  private void keepCopy(X509Certificate signed, Instant now) {
    Path file = certificate.toAbsolutePath().normalize();
    for (CertificateSet set : CertificateSet.values()) {
      if (file.endsWith(Path.of(set.directory(), "ca.crt"))) {
        PkiDirectory directory = PkiDirectory.open(file.resolve("../..").normalize());
        PkiDirectoryLock.withLock(
            directory,
            () -> {
              new IssuedCertificateStore(directory).saveSigned(set, signed, now);
              return signed;
            });
      }
    }
  }

  private String issue(
      CertificateRequest request, Collection<String> usages, Duration validity, Instant now) {
    try {
      PrivateKey caKey = Pem.privateKey(key);
      List<X509Certificate> bundle = Pem.certificates(certificate);
      // During a CA rotation, the file contains both CAs.
      X509Certificate signer =
          bundle.stream()
              .filter(one -> Pem.matches(one, caKey))
              .findFirst()
              .orElseThrow(() -> new PkiException(key + ": does not match " + certificate));
      CertificateAuthority ca = new CertificateAuthority(signer, caKey);
      return CaChain.encodeLeaf(
          ca.issue(request.csr(), KeyUsages.of(usages), validity, now), certificate);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
