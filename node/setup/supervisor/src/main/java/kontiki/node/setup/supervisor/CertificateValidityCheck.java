package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;

/**
 * Finds certificates that are invalid at the current time and that a host cannot replace by itself.
 * Each message says what the administrator must do. Stateless.
 */
public final class CertificateValidityCheck {
  private CertificateValidityCheck() {}

  /** Returns the problem of a control plane or a worker. */
  public static Optional<String> problem(ClusterSpec spec, Instant now) {
    if (!Files.isDirectory(spec.layout().pki())) {
      return Optional.empty();
    }
    PkiDirectory pki = PkiDirectory.open(spec.layout().pki());
    return spec.hasControlPlane()
        ? caProblem(pki, now)
        : workerProblem(pki, spec.network().node(), now);
  }

  static Optional<String> caProblem(PkiDirectory pki, Instant now) {
    return read(pki.caCertificate(CertificateSet.API_SERVER))
        .map(ca -> ca.getNotBefore().toInstant())
        .filter(now::isBefore)
        .map(start ->
            "the cluster's CA is not valid before "
                + start
                + ": correct this host's clock; if it is right, wait until then, or replace the CAs"
                + " (see 'Clocks' in docs/certificates.md)");
  }

  /** A worker needs a valid client certificate to request the next one. */
  public static Optional<String> workerProblem(PkiDirectory pki, String node, Instant now) {
    return read(pki.certificate(CertificateSet.API_SERVER_NODE, node + "-client"))
        .flatMap(certificate -> Certificates.validityError(certificate, now))
        .map(error ->
            "this node's certificate "
                + error
                + "; if the clock is right, run 'kontiki token create --print-join-command' on a"
                + " control plane, and the printed command on this host, which keeps its data");
  }

  private static Optional<X509Certificate> read(Path file) {
    try {
      return Optional.of(Pem.certificates(file).getFirst());
    } catch (IOException | PkiException unreadable) {
      // The components and 'pki verify' report a missing or damaged file.
      return Optional.empty();
    }
  }
}
