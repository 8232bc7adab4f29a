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
final class MachineFaults {
  private static final Duration LONGEST_AWAY = Duration.ofMinutes(5);
  private static final int REST_MILLIS = 300;

  /**
   * Enough queries that later ones are made after the resolvers and the DNS server have seen the
   * outage.
   */
  private static final int LEAST_QUESTIONS = 3;

  private final DevelopmentCluster cluster;
  private final NameCaller names;
  private final OutsideNames outside;
  private final Glutton glutton;
  private final Duration away;

  /**
   * @param time the duration of the run; an API server outage lasts at most half of it
   */
  MachineFaults(
      DevelopmentCluster cluster,
      NameCaller names,
      OutsideNames outside,
      Glutton glutton,
      Duration time) {
    this.cluster = cluster;
    this.names = names;
    this.outside = outside;
    this.glutton = glutton;
    Duration half = time.dividedBy(2);
    this.away = half.compareTo(LONGEST_AWAY) < 0 ? half : LONGEST_AWAY;
  }

  /**
   * Kills every API server before it can serve, until the outage is over or the run stops. Pods
   * send DNS queries throughout.
   */
  void apiAway(CountDownLatch stopped) throws IOException, InterruptedException {
    cluster.awaitHealthy(KubernetesRun.HEALTHY_WITHIN);
    long deadline = System.nanoTime() + away.toNanos();
    do {
      for (var each : cluster.components()) {
        if (each.role().equals("apiserver")) {
          ComponentFaults.signal("KILL", each);
        }
      }
      names.turn(false);
    } while (!stopped.await(REST_MILLIS, TimeUnit.MILLISECONDS) && System.nanoTime() < deadline);
  }

  /** Makes the upstream DNS server stop responding. Pods send DNS queries throughout. */
  void upstreamGone(Duration held) throws IOException, InterruptedException {
    cluster.awaitHealthy(KubernetesRun.HEALTHY_WITHIN);
    outside.silence(true);
    try {
      long deadline = System.nanoTime() + held.toNanos();
      for (int i = 0; i < LEAST_QUESTIONS || System.nanoTime() < deadline; i++) {
        names.turn(true);
        TimeUnit.MILLISECONDS.sleep(REST_MILLIS);
      }
    } finally {
      outside.silence(false);
    }
  }

  /** Fills the disk of one of the nodes. */
  void fullDisk(int pick) throws IOException, InterruptedException {
    List<String> nodes = cluster.nodes();
    glutton.fill(nodes.get(pick % nodes.size()));
  }
}
