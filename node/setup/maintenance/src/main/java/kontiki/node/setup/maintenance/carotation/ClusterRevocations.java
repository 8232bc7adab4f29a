package kontiki.node.setup.maintenance.carotation;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.time.Poller;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ListOptions;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.IssuedCertificate;
import kontiki.pki.ca.PkiDirectory;

/**
 * The part of a revocation that involves a cluster's other hosts. Thread-safe.
 *
 * @param self the name of this host's Node
 */
public record ClusterRevocations(ApiClient api, PkiDirectory pki, CertificateSet set, String self) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** Returns the certificates that the control planes have published. */
  public List<IssuedCertificate> issued() throws IOException {
    try {
      return new IssuedCertificateIndex(api, set).read();
    } catch (ApiException e) {
      throw new IOException(
          "cannot search the certificates that other control planes have issued: " + e.getMessage(),
          e);
    }
  }

  /**
   * Waits until the other hosts have this host's CRL.
   *
   * @param byName whether the other control planes must also have published what they have issued
   * @throws IOException if they have not within the timeout; the message names them
   */
  public void await(boolean byName, Duration timeout) throws IOException, InterruptedException {
    Poller poller = new Poller(timeout, POLL_INTERVAL);
    List<String> problems;
    do {
      try {
        List<Node> others =
            api.resource(Node.class).listAll(ListOptions.ALL).items().stream()
                .filter(node -> !node.getMetadata().getName().equals(self))
                .toList();
        String digest = AuthorityFiles.read(pki, set).shown().digest();
        PendingCaNodes pending = PendingCaNodes.of(others, set, digest, Instant.now());
        problems = problems(pending.awaited(), byName ? others : List.of());
        if (problems.isEmpty()) {
          requireNoUpstreamKubelets(pending.unmanaged());
          return;
        }
      } catch (ApiException e) {
        problems = List.of("cannot check which hosts have the revocation: " + e.getMessage());
      }
    } while (poller.pause());
    throw new IOException(String.join("; ", problems));
  }

  private List<String> problems(List<String> awaited, List<Node> others) {
    List<String> problems = new ArrayList<>();
    if (!awaited.isEmpty()) {
      problems.add(
          "these hosts do not have the revocation yet, and get it once they reach the API server: "
              + String.join(", ", awaited));
    }
    List<String> unpublished =
        others.stream()
            .filter(
                node -> PendingCaNodes.isControlPlane(node) && !CaSyncLoop.hasPublished(node, set))
            .map(node -> node.getMetadata().getName())
            .filter(name -> !awaited.contains(name))
            .toList();
    if (!unpublished.isEmpty()) {
      problems.add(
          "these control planes have not published the certificates that they issued, so upgrade"
              + " them or see their supervisor's log: "
              + String.join(", ", unpublished));
    }
    return problems;
  }

  /** Only this set has the clients of kubelets. */
  private void requireNoUpstreamKubelets(List<String> unmanaged) throws IOException {
    if (set == CertificateSet.API_SERVER_NODE && !unmanaged.isEmpty()) {
      throw new IOException(
          "the kubelets of these nodes were not added by 'join', and get no CRL, so only a CA"
              + " rotation protects them: "
              + String.join(", ", unmanaged));
    }
  }
}
