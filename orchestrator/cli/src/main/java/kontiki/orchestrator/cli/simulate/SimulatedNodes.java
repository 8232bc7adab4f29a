package kontiki.orchestrator.cli.simulate;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAccumulator;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * Simulated nodes that register and renew their leases as kubelets do. One thread schedules all
 * heartbeats, spread evenly so that the server sees a constant rate.
 */
public final class SimulatedNodes {
  public static final String NODES = "/api/v1/nodes";
  public static final String LEASES =
      "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";

  /** The maximum number of nodes, limited by the available pod CIDRs. */
  public static final int MAX_NODES = 64 * 256;

  /** The kubelet's lease renewal interval. */
  private static final Duration RENEW_INTERVAL = Duration.ofSeconds(10);

  private static final String NAME_PREFIX = "simulated-";

  private static final String NODE =
      """
      {"kind": "Node", "apiVersion": "v1",
       "metadata": {"name": "%1$s", "labels": {
         "kontiki.simulated": "true",
         "kubernetes.io/arch": "amd64",
         "kubernetes.io/hostname": "%1$s",
         "kubernetes.io/os": "linux",
         "topology.kubernetes.io/region": "simulated",
         "topology.kubernetes.io/zone": "%2$s"}},
       "spec": {"podCIDR": "%3$s", "podCIDRs": ["%3$s"]},
       "status": {
         "capacity": {"cpu": "32", "memory": "256Gi", "ephemeral-storage": "1Ti", "pods": "110"},
         "allocatable": {"cpu": "32", "memory": "256Gi", "ephemeral-storage": "1Ti", "pods": "110"},
         "conditions": [
           {"type": "Ready", "status": "True", "reason": "KubeletReady",
            "message": "the node is simulated",
            "lastHeartbeatTime": "%4$s", "lastTransitionTime": "%4$s"}]}}
      """;

  private static final String LEASE =
      """
      {"kind": "Lease", "apiVersion": "coordination.k8s.io/v1",
       "metadata": {"name": "%1$s", "labels": {"kontiki.simulated": "true"}},
       "spec": {"holderIdentity": "%1$s", "leaseDurationSeconds": 40, "renewTime": "%2$s"}}
      """;

  private final SimulationApiClient api;
  private final SimulationApiClient heartbeats;
  private final InstantSource clock;
  private final int count;
  private final int zones;

  /** The latest lease of each node; null if the node sends no heartbeats. */
  private final AtomicReferenceArray<@Nullable JsonObject> leases;

  /** The nodes with a renewal queued or in flight. A second renewal would conflict with it. */
  private final Set<Integer> renewing = ConcurrentHashMap.newKeySet();

  private final LongAccumulator longestIntervalMillis = new LongAccumulator(Math::max, 0);

  public SimulatedNodes(SimulationApiClient api, InstantSource clock, int count, int zones) {
    this.api = api;
    this.heartbeats = api.withOwnQueue();
    this.clock = clock;
    this.count = count;
    this.zones = zones;
    this.leases = new AtomicReferenceArray<>(count);
  }

  public static String name(int number) {
    return NAME_PREFIX + String.format(Locale.ROOT, "%05d", number);
  }

  static boolean isSimulated(@Nullable String nodeName) {
    return nodeName != null && nodeName.startsWith(NAME_PREFIX);
  }

  /**
   * Registers a node and creates its lease. Each zone gets a consecutive range of nodes.
   *
   * @param tainted whether to keep away the pods that do not tolerate simulated nodes
   * @param addresses the range of the InternalIPs; without one, real nodes add no route to the node
   */
  public void register(int number, boolean tainted, Optional<Cidr> addresses) {
    String name = name(number);
    String zone = "zone-" + (long) number * zones / count;
    String podCidr = "100." + (64 + number / 256) + "." + number % 256 + ".0/24";
    String now = Timestamps.seconds(clock.instant());
    JsonObject node = Json.parseObject(NODE.formatted(name, zone, podCidr, now));
    if (tainted) {
      JsonObject taint = JsonObject.of("key", "kontiki.simulated", "effect", "NoSchedule");
      node.ensureObject("spec").ensureList("taints").append(taint);
    }
    addresses.ifPresent(range ->
        node.ensureObject("status")
            .ensureList("addresses")
            .append(
                JsonObject.of(
                    "type",
                    "InternalIP",
                    "address",
                    range.addressAt(BigInteger.valueOf(number + 1)))));
    api.send("create node", "POST", NODES, node);
    leases.set(
        number,
        api.send(
            "create lease",
            "POST",
            LEASES,
            Json.parseObject(LEASE.formatted(name, Timestamps.micros(clock.instant())))));
  }

  /**
   * Renews the leases round-robin until the thread is interrupted. It then drops the queued
   * renewals and waits for those in flight, so that none fails when the leases are deleted.
   */
  public void runHeartbeats() throws InterruptedException {
    try (ExecutorService renewals =
        Executors.newFixedThreadPool(
            SimulationApiClient.MAX_CONCURRENCY, Thread.ofVirtual().factory())) {
      try {
        scheduleRenewals(renewals);
      } finally {
        stopHeartbeats(count);
      }
    }
  }

  private void scheduleRenewals(Executor executor) throws InterruptedException {
    long start = System.nanoTime();
    for (long tick = 0; ; tick++) {
      long wait = start + tick * RENEW_INTERVAL.toNanos() / count - System.nanoTime();
      if (wait > 0) {
        Thread.sleep(Duration.ofNanos(wait));
      }
      int number = (int) (tick % count);
      if (renewing.add(number)) {
        executor.execute(() -> renew(number));
      }
    }
  }

  private void renew(int number) {
    try {
      JsonObject lease = leases.get(number);
      if (lease == null) {
        return;
      }
      String path = LEASES + "/" + name(number);
      Instant before = Instant.parse(lease.stringOrEmpty("spec", "renewTime"));
      longestIntervalMillis.accumulate(Duration.between(before, clock.instant()).toMillis());
      String now = Timestamps.micros(clock.instant());
      JsonObject next = lease.deepCopy();
      next.ensureObject("spec").put("renewTime", now);
      JsonObject change = JsonObject.of("spec", JsonObject.of("renewTime", now));
      heartbeats
          .trySend("renew lease", "PUT", path, next)
          // After a lost response the cached resourceVersion is stale; a patch does not need it.
          .or(() -> heartbeats.trySend("retry lease renewal", "PATCH", path, change))
          .ifPresent(renewed -> leases.updateAndGet(number, old -> old == null ? null : renewed));
    } finally {
      renewing.remove(number);
    }
  }

  /**
   * Returns the longest time between two heartbeats of a node. It grows if the server is behind.
   */
  public Duration longestHeartbeatInterval() {
    return Duration.ofMillis(longestIntervalMillis.get());
  }

  /** Stops the heartbeats of the first nodes. */
  public void stopHeartbeats(int nodeCount) {
    for (int number = 0; number < nodeCount; number++) {
      leases.set(number, null);
    }
  }
}
