package kontiki.node.setup.host.outbound;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kontiki.node.proxy.dns.ResolvConfForwarder;
import kontiki.node.setup.host.firewall.FirewallGeneration;
import kontiki.node.setup.host.firewall.HostFirewallAllowRules;
import kontiki.node.setup.host.network.SavedSysctls;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.value.IpFamily;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs in the supervisor and reconciles the host's network configuration. Docker may start, a
 * firewall may be reloaded and the name servers may change at any time after the cluster has
 * started. Also runs the DNS forwarder for the nodes of {@code up}. Not thread-safe.
 */
public final class SupervisorNetworkReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(SupervisorNetworkReconciler.class);
  private static final Duration PERIOD = Duration.ofSeconds(5);

  /** Unchanged rules are still listed this often, in case a listing failed unnoticed. */
  private static final Duration FULL_CHECK_INTERVAL = Duration.ofMinutes(1);

  private final Supplier<ClusterSpec> cluster;
  private final Semaphore wakeUps = new Semaphore(0);
  private final Map<String, String> lastErrors = new HashMap<>();
  private @Nullable ResolvConfForwarder forwarder;
  private List<Object> checkedInputs = List.of();
  private long nextCheckNanos;

  public SupervisorNetworkReconciler(Supplier<ClusterSpec> cluster) {
    this.cluster = cluster;
  }

  /** Triggers a sync without waiting for the period to elapse. Thread-safe. */
  public void wake() {
    wakeUps.release();
  }

  /** Runs until its thread is interrupted. */
  public void run() {
    try {
      while (true) {
        ClusterSpec spec = cluster.get();
        attempt("host network", () -> syncRules(spec));
        if (!spec.network().isHostNode()) {
          attempt("DNS forwarder", () -> syncForwarder(spec));
          attempt("resolv.conf", () -> NodeResolvConf.write(spec));
        }
        wakeUps.tryAcquire(PERIOD.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs iptables and nft only if the rules, IP forwarding or the spec may have changed. */
  private void syncRules(ClusterSpec spec) throws IOException {
    OptionalInt generation = FirewallGeneration.read();
    List<Object> inputs = new ArrayList<>(List.of(spec, generation));
    if (spec.outbound() && !spec.network().isHostNode()) {
      for (IpFamily family : spec.network().families()) {
        inputs.add(SavedSysctls.read(SavedSysctls.forwarding(family)));
      }
    }
    if (generation.isPresent()
        && inputs.equals(checkedInputs)
        && System.nanoTime() - nextCheckNanos < 0) {
      return;
    }
    attempt("firewall", () -> HostNetworkLock.run(spec.layout(), () -> syncFirewall(spec)));
    if (!spec.network().isHostNode()) {
      attempt("NAT", () -> HostNetworkLock.run(spec.layout(), () -> syncNat(spec)));
    }
    checkedInputs = lastErrors.isEmpty() ? inputs : List.of();
    nextCheckNanos = System.nanoTime() + FULL_CHECK_INTERVAL.toNanos();
  }

  /** Runs a task so that its failure does not block the others. Each error is logged once. */
  void attempt(String name, HostNetworkLock.Task task) {
    try {
      task.run();
      lastErrors.remove(name);
    } catch (IOException | RuntimeException failed) {
      String error =
          failed instanceof IOException ? String.valueOf(failed.getMessage()) : failed.toString();
      if (!error.equals(lastErrors.put(name, error))) {
        LOG.atError()
            .setCause(failed instanceof IOException ? null : failed)
            .log("cannot set up the {}, retrying: reason={}", name, error);
      }
    }
  }

  private static void syncFirewall(ClusterSpec spec) throws IOException {
    for (String chain : HostFirewallAllowRules.allow(spec)) {
      LOG.info("the cluster's traffic is now accepted: chain=\"{}\"", chain);
    }
  }

  private static void syncNat(ClusterSpec spec) throws IOException {
    for (IpFamily family : spec.network().families()) {
      if (spec.outbound()
          && (!NodeOutboundNatConfigurer.isOpen(spec.slot(), family)
              || !SavedSysctls.read(SavedSysctls.forwarding(family)).equals("1"))
          // Re-read the spec: the rules may be gone because outbound access was just disabled.
          && ClusterSpec.read(spec.layout().spec()).filter(ClusterSpec::outbound).isPresent()) {
        NodeOutboundNatConfigurer.openHost(spec.slot(), family);
        LOG.warn("restored NAT rules or IP forwarding that had been removed: family={}", family);
      }
    }
  }

  private void syncForwarder(ClusterSpec spec) throws IOException {
    if (forwarder != null && !(spec.outbound() && forwarder.isOpen())) {
      forwarder.close();
      forwarder = null;
    }
    if (forwarder == null && spec.outbound()) {
      InetAddress host = InetAddress.ofLiteral(spec.network().address());
      forwarder =
          ResolvConfForwarder.start(
              new InetSocketAddress(host, ClusterNetworkDefaults.DNS_FORWARDER_PORT),
              NodeResolvConf.HOST_FILE);
    }
  }
}
