package kontiki.node.kubelet.stats;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.MetricsWriter;
import kontiki.pki.transport.TlsIdentity;

/**
 * The remaining lifetime of the kubelet's certificates, and their missed renewals. The supervisor
 * renews them in another process when a third of the lifetime is left, so the kubelet sees a failed
 * renewal as a certificate that has not been replaced. Thread-safe.
 */
public final class KubeletCertificateMetrics {
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

  /** A renewal is overdue when less than this part of the lifetime is left. */
  private static final double OVERDUE_FRACTION = 0.25;

  private final TlsIdentity client;
  private final TlsIdentity server;
  private final InstantSource clock;
  private final LongAdder clientErrors = new LongAdder();
  private final LongAdder serverErrors = new LongAdder();

  /**
   * @param client has no certificate if the kubelet authenticates with a token
   */
  public KubeletCertificateMetrics(TlsIdentity client, TlsIdentity server, InstantSource clock) {
    this.client = client;
    this.server = server;
    this.clock = clock;
  }

  /** Counts an error for each overdue certificate, and returns the delay until the next check. */
  public Duration check() {
    leaf(client).filter(this::isOverdue).ifPresent(_ -> clientErrors.increment());
    leaf(server).filter(this::isOverdue).ifPresent(_ -> serverErrors.increment());
    return CHECK_INTERVAL;
  }

  public void write(MetricsWriter out) {
    leaf(client)
        .ifPresent(leaf ->
            out.gauge(
                "kubelet_certificate_manager_client_ttl_seconds",
                "Seconds until the client certificate expires.",
                ttlSeconds(leaf)));
    leaf(server)
        .ifPresent(leaf ->
            out.gauge(
                "kubelet_certificate_manager_server_ttl_seconds",
                "Seconds until the serving certificate expires.",
                ttlSeconds(leaf)));
    out.untyped(
        "kubelet_certificate_manager_client_expiration_renew_errors",
        "Checks that found the renewal of the client certificate overdue.",
        clientErrors.sum());
    out.untyped(
        "kubelet_server_expiration_renew_errors",
        "Checks that found the renewal of the serving certificate overdue.",
        serverErrors.sum());
  }

  private boolean isOverdue(X509Certificate leaf) {
    Duration lifetime =
        Duration.between(leaf.getNotBefore().toInstant(), leaf.getNotAfter().toInstant());
    return ttlSeconds(leaf) < lifetime.toSeconds() * OVERDUE_FRACTION;
  }

  private long ttlSeconds(X509Certificate leaf) {
    return Duration.between(clock.instant(), leaf.getNotAfter().toInstant()).toSeconds();
  }

  private static Optional<X509Certificate> leaf(TlsIdentity identity) {
    return identity.certificateChain().stream().findFirst();
  }
}
