package kontiki.node.host.join;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.node.host.supervise.CertificateKeeper;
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
public final class RequestedRenewal implements CertificateKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(RequestedRenewal.class);

  static final Duration LOOK = Duration.ofHours(1);

  /**
   * Delays the first check, because the node has just received its certificates or is still
   * starting.
   */
  private static final Duration FIRST_LOOK = Duration.ofSeconds(10);

  private final Path kubeconfig;
  private final PkiDirectory pki;
  private final String node;
  private final List<String> addresses;
  private final Renewal renewal;
  private final AtomicBoolean isAsking = new AtomicBoolean();
  private volatile Instant next;

  /**
   * Creates a renewer for one node.
   *
   * @param kubeconfig the node's own kubeconfig
   * @param addresses the node's addresses, used as SANs in its serving certificate
   */
  public RequestedRenewal(
      Path kubeconfig, PkiDirectory pki, String node, List<String> addresses, InstantSource clock) {
    this.kubeconfig = kubeconfig;
    this.pki = pki;
    this.node = node;
    this.addresses = List.copyOf(addresses);
    this.renewal = new Renewal(pki, clock);
    this.next = clock.instant().plus(FIRST_LOOK);
  }

  @Override
  public void lookSoon() {
    next = Instant.EPOCH;
  }

  @Override
  public void tick(Instant now) {
    if (!now.isBefore(next) && isAsking.compareAndSet(false, true)) {
      next = now.plus(LOOK);
      Thread.ofVirtual().name("certificates").start(this::renew);
    }
  }

  /**
   * Returns whether a renewal is in progress. The certificate files may change until it finishes.
   */
  public boolean isAsking() {
    return isAsking.get();
  }

  private void renew() {
    try {
      if (isDue(CertificateOrder.client(node)) || isDue(node) || isDueBetweenNodes()) {
        order();
      }
    } catch (IOException
        | UncheckedIOException
        | ApiException
        | PkiException
        | IllegalArgumentException failed) {
      LOG.error("cannot renew certificates: node={} reason={}", node, failed.getMessage());
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    } finally {
      lookAgain();
      isAsking.set(false);
    }
  }

  private void order() throws IOException, InterruptedException {
    try (ApiClient api = ApiClient.connect(KubeConfig.load(kubeconfig), "kubelet")) {
      CertificateOrder order = new CertificateOrder(pki, node, LOG::warn);
      if (isDue(CertificateOrder.client(node))) {
        order.orderClient(api);
        LOG.info("renewed: certificate={}", CertificateOrder.client(node));
      }
      if (isDue(node)) {
        order.orderServing(api, addresses);
        LOG.info("renewed: certificate={}", node);
      }
      if (isDueBetweenNodes()) {
        orderBetweenNodes(order, api);
      }
    }
  }

  /** Schedules the next check, unless an immediate check was requested in the meantime. */
  private void lookAgain() {
    try {
      if (!next.equals(Instant.EPOCH)) {
        next = renewal.next(LOOK);
      }
    } catch (PkiException | UncheckedIOException unreadable) {
      LOG.warn("cannot read the certificates: reason={}", unreadable.getMessage());
    }
  }

  /** A node that joined with an older release has no node-to-node certificate yet. */
  private boolean isDueBetweenNodes() {
    return !hasOneBetweenNodes() || renewal.isDue(new Renewal.Leaf(CertificateSet.NODE, node));
  }

  private boolean hasOneBetweenNodes() {
    return Files.exists(pki.certificate(CertificateSet.NODE, node));
  }

  private void orderBetweenNodes(CertificateOrder order, ApiClient api)
      throws IOException, InterruptedException {
    if (!hasOneBetweenNodes()) {
      String authority = ClusterSettings.read(api).nodes();
      if (authority.isEmpty()) {
        return;
      }
      pki.trust(CertificateSet.NODE, authority);
    }
    order.orderBetweenNodes(api, addresses);
    LOG.info("renewed: certificate={} set={}", node, CertificateSet.NODE.directory());
  }

  private boolean isDue(String name) {
    return renewal.isDue(new Renewal.Leaf(CertificateSet.API_SERVER_NODE, name));
  }
}
