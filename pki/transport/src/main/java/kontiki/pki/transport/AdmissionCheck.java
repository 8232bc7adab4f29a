package kontiki.pki.transport;

import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.pki.ca.HostNames;
import kontiki.pki.ca.Revocations;

/**
 * An {@link Admission} with its CRLs loaded. A CRL applies to the certificates of its issuer, and
 * stays in effect after its next update is due. Immutable and thread-safe.
 */
record AdmissionCheck(List<X509CRL> revocations, List<String> commonNames, List<String> hostnames) {
  static final AdmissionCheck EVERYBODY = new AdmissionCheck(List.of(), List.of(), List.of());

  /** Thrown for a certificate that its CA has revoked. */
  static final class RevokedException extends CertificateException {
    private static final long serialVersionUID = 1L;

    RevokedException(String message) {
      super(message);
    }
  }

  /** Checks an already verified chain, whose first certificate is the peer's. */
  void check(X509Certificate[] chain) throws CertificateException {
    for (X509Certificate one : chain) {
      Optional<Instant> revoked = Revocations.revoked(revocations, one);
      if (revoked.isPresent()) {
        throw new RevokedException(ExplainedTrust.whose(one) + " was revoked on " + revoked.get());
      }
    }
    X509Certificate own = chain[0];
    if (!commonNames.isEmpty() && !commonNames.contains(GrpcPeer.commonName(own))) {
      throw new CertificateException(
          ExplainedTrust.whose(own)
              + " is not allowed: its common name is not one of "
              + commonNames);
    }
    if (!hostnames.isEmpty()
        && hostnames.stream().noneMatch(host -> HostNames.isGoodFor(own, host))) {
      throw new CertificateException(
          ExplainedTrust.whose(own) + " is not allowed: it is not valid for any of " + hostnames);
    }
  }
}
