package kontiki.node.setup.bootstrap.join;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.base.time.ClockStepDetector;
import kontiki.node.setup.spec.KubeadmConfigMap;
import kontiki.node.setup.supervisor.CertificateRenewer;
import kontiki.node.setup.supervisor.CertificateValidityCheck;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the certificates of a joined node through CSRs, when two thirds of their lifetime have
 * passed or their CA has been rotated. Renewal runs on a separate thread. Components reload the
 * files themselves.
 */
public final class CsrCertificateRenewer implements CertificateRenewer {
  private static final Logger LOG = LoggerFactory.getLogger(CsrCertificateRenewer.class);

  static final Duration CHECK_INTERVAL = Duration.ofHours(1);

  /** The API server may still be starting, or its clock may not have been corrected yet. */
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

  /**
   * Delays the first check, because the node has just received its certificates or is still
   * starting.
   */
  private static final Duration INITIAL_DELAY = Duration.ofSeconds(10);

  private final Path kubeconfig;
  private final PkiDirectory pki;
  private final String node;
  private final List<String> addresses;
  private final Renewal renewal;
  private final InstantSource clock;
  private final ClockStepDetector clockSteps;
  private final AtomicBoolean isRenewing = new AtomicBoolean();
  private volatile Instant nextCheck;

  /**
   * Creates a renewer for one node.
   *
   * @param kubeconfig the node's own kubeconfig
   * @param addresses the node's addresses, used as SANs in its serving certificate
   */
  public CsrCertificateRenewer(
      Path kubeconfig, PkiDirectory pki, String node, List<String> addresses, InstantSource clock) {
    this.kubeconfig = kubeconfig;
    this.pki = pki;
    this.node = node;
    this.addresses = List.copyOf(addresses);
    this.renewal = new Renewal(pki, clock);
    this.clock = clock;
    this.clockSteps = new ClockStepDetector(clock);
    this.nextCheck = clock.instant().plus(INITIAL_DELAY);
  }

  @Override
  public void requestCheck() {
    nextCheck = Instant.EPOCH;
  }

  @Override
  public void tick(Instant now) {
    if (clockSteps.poll()) {
      requestCheck();
    }
    if (!now.isBefore(nextCheck) && isRenewing.compareAndSet(false, true)) {
      nextCheck = now.plus(CHECK_INTERVAL);
      Thread.ofVirtual().name("certificates").start(this::renew);
    }
  }

  /** The certificate files may change until a renewal in progress finishes. */
  public boolean isRenewing() {
    return isRenewing.get();
  }

  private void renew() {
    Duration maxDelay = CHECK_INTERVAL;
    try {
      if (isDue(JoinCertificateRequester.clientCertificateName(node))
          || isDue(node)
          || isNodeToNodeDue()) {
        requestDueCertificates();
      }
    } catch (IOException
        | UncheckedIOException
        | ApiException
        | PkiException
        | IllegalArgumentException failed) {
      LOG.error("cannot renew certificates: node={} reason={}", node, failed.getMessage());
      CertificateValidityCheck.workerProblem(pki, node, clock.instant()).ifPresent(LOG::error);
      maxDelay = failed instanceof ApiException ? RETRY_INTERVAL : CHECK_INTERVAL;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      scheduleNextCheck(maxDelay);
      isRenewing.set(false);
    }
  }

  private void requestDueCertificates() throws IOException, InterruptedException {
    try (ApiClient api = ApiClient.connect(KubeConfig.load(kubeconfig), "kubelet")) {
      JoinCertificateRequester requester = new JoinCertificateRequester(pki, node, LOG::warn);
      if (isDue(JoinCertificateRequester.clientCertificateName(node))) {
        requester.requestClientCertificate(api);
        LOG.info("renewed: certificate={}", JoinCertificateRequester.clientCertificateName(node));
      }
      if (isDue(node)) {
        requester.requestServingCertificate(api, addresses);
        LOG.info("renewed: certificate={}", node);
      }
      if (isNodeToNodeDue()) {
        renewNodeToNode(requester, api);
      }
    }
  }

  /** Schedules the next check, unless an immediate check was requested in the meantime. */
  private void scheduleNextCheck(Duration maxDelay) {
    try {
      if (!nextCheck.equals(Instant.EPOCH)) {
        nextCheck = renewal.next(maxDelay);
      }
    } catch (PkiException | UncheckedIOException unreadable) {
      LOG.warn("cannot read the certificates: reason={}", unreadable.getMessage());
    }
  }

  /** A node that joined with an older release has no node-to-node certificate yet. */
  private boolean isNodeToNodeDue() {
    return !hasNodeToNodeCertificate()
        || renewal.isDue(new Renewal.Leaf(CertificateSet.NODE, node));
  }

  private boolean hasNodeToNodeCertificate() {
    return Files.exists(pki.certificate(CertificateSet.NODE, node));
  }

  private void renewNodeToNode(JoinCertificateRequester requester, ApiClient api)
      throws IOException, InterruptedException {
    if (!hasNodeToNodeCertificate()) {
      String nodeCa = KubeadmConfigMap.read(api).nodeCa();
      if (nodeCa.isEmpty()) {
        return;
      }
      pki.trust(CertificateSet.NODE, nodeCa);
    }
    requester.requestNodeToNodeCertificate(api, addresses);
    LOG.info("renewed: certificate={} set={}", node, CertificateSet.NODE.directory());
  }

  private boolean isDue(String name) {
    return renewal.isDue(new Renewal.Leaf(CertificateSet.API_SERVER_NODE, name));
  }
}
