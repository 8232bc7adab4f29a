package kontiki.chaos.kubernetes;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Injects long API server outages, upstream DNS outages and full node disks. None of these may
 * cause a pod to restart. Used only by the fault thread.
 */
final class KubernetesOutageFaultInjector {
  private static final Duration MAX_API_OUTAGE = Duration.ofMinutes(5);
  private static final int INTERVAL_MILLIS = 300;

  /** Enough queries that later ones come after the resolvers and DNS server see the outage. */
  private static final int MIN_QUERIES = 3;

  private final ChaosKubernetesCluster cluster;
  private final DnsProber dnsProber;
  private final FakeUpstreamDns upstreamDns;
  private final DiskFillPod diskFillPod;
  private final Duration apiOutage;

  /**
   * @param time the duration of the run; an API server outage lasts at most half of it
   */
  KubernetesOutageFaultInjector(
      ChaosKubernetesCluster cluster,
      DnsProber dnsProber,
      FakeUpstreamDns upstreamDns,
      DiskFillPod diskFillPod,
      Duration time) {
    this.cluster = cluster;
    this.dnsProber = dnsProber;
    this.upstreamDns = upstreamDns;
    this.diskFillPod = diskFillPod;
    Duration half = time.dividedBy(2);
    this.apiOutage = half.compareTo(MAX_API_OUTAGE) < 0 ? half : MAX_API_OUTAGE;
  }

  /**
   * Kills every API server before it can serve, until the outage is over or the run stops. Pods
   * send DNS queries throughout.
   */
  void injectApiServerOutage(CountDownLatch stopped) throws IOException, InterruptedException {
    cluster.awaitHealthy(KubernetesChaosRun.HEALTHY_TIMEOUT);
    long deadline = System.nanoTime() + apiOutage.toNanos();
    do {
      for (var each : cluster.components()) {
        if (each.type().equals("apiserver")) {
          ComponentFaultDriver.signal("KILL", each);
        }
      }
      dnsProber.probe(false);
    } while (!stopped.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)
        && System.nanoTime() < deadline);
  }

  /** Makes the upstream DNS server stop responding. Pods send DNS queries throughout. */
  void injectUpstreamDnsOutage(Duration duration) throws IOException, InterruptedException {
    cluster.awaitHealthy(KubernetesChaosRun.HEALTHY_TIMEOUT);
    upstreamDns.setDropQueries(true);
    try {
      long deadline = System.nanoTime() + duration.toNanos();
      for (int i = 0; i < MIN_QUERIES || System.nanoTime() < deadline; i++) {
        dnsProber.probe(true);
        TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
      }
    } finally {
      upstreamDns.setDropQueries(false);
    }
  }

  /** Fills the disk of one of the nodes. */
  void fillDisk(int pick) throws IOException, InterruptedException {
    List<String> nodes = cluster.nodes();
    diskFillPod.fill(nodes.get(pick % nodes.size()));
  }
}
