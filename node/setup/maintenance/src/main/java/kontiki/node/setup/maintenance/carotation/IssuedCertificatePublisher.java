package kontiki.node.setup.maintenance.carotation;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.IssuedCertificate;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the certificates that this control plane has issued to the {@link IssuedCertificateIndex}.
 * Not thread-safe.
 */
final class IssuedCertificatePublisher {
  private static final Logger LOG = LoggerFactory.getLogger(IssuedCertificatePublisher.class);

  /**
   * A set is published again when this changes. Each revocation changes the digest, so an index
   * that was deleted or restored from a backup is complete again when it is needed.
   */
  private record State(List<Path> files, String caDigest) {}

  private final PkiDirectory pki;
  private final Map<CertificateSet, State> attempted = new EnumMap<>(CertificateSet.class);
  private final Set<CertificateSet> published = EnumSet.noneOf(CertificateSet.class);

  IssuedCertificatePublisher(PkiDirectory pki) {
    this.pki = pki;
  }

  /**
   * Returns the sets of which the index has all of this host's certificates.
   *
   * @throws ApiException if another attempt may succeed
   */
  Set<CertificateSet> publish(ApiClient api, Instant now) throws IOException {
    for (CertificateSet set : CertificateSet.values()) {
      State state =
          new State(IssuedCertificate.files(pki, set), AuthorityFiles.read(pki, set).digest());
      if (!state.equals(attempted.get(set))) {
        published.remove(set);
        try {
          new IssuedCertificateIndex(api, set).add(IssuedCertificate.read(pki, set, now), now);
          published.add(set);
        } catch (ApiException | PkiException e) {
          if (e instanceof ApiException failed
              && (failed.isConflict() || failed.isAlreadyExists() || failed.isRetriable())) {
            throw failed;
          }
          LOG.warn(
              "cannot publish the issued certificates, so other hosts cannot revoke them by name:"
                  + " set={} reason={}",
              set.directory(),
              e.getMessage());
        }
        attempted.put(set, state);
      }
    }
    return EnumSet.copyOf(published);
  }
}
