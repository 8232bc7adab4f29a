package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.base.files.FileWatcher;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.proxy.ProxySyncLoop.Stage;
import kontiki.node.proxy.dns.ClusterDnsServer;
import kontiki.node.proxy.dns.ServiceDnsInfo;
import kontiki.node.proxy.dns.ServiceDnsTranslator;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ProxyWarningEventRecorder;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.node.proxy.network.CniPluginDetector;
import kontiki.node.proxy.network.ExternalCniPlugin;
import kontiki.node.proxy.network.LoadBalancerIpAnnouncer;
import kontiki.node.proxy.network.NodeRoutesRejectedException;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkModeWatcher;
import kontiki.node.proxy.network.PodNetworkPlan;
import kontiki.node.proxy.network.PodNetworkPlan.LocalNode;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.network.PodSourceFilter;
import kontiki.node.proxy.peers.ConnectivityProbeTarget;
import kontiki.node.proxy.policy.NetworkPolicyEnforcer;
import kontiki.node.proxy.policy.PolicyEnforcementScope;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.ConntrackCleanupPlanner;
import kontiki.node.proxy.rules.ListDiffByReference;
import kontiki.node.proxy.rules.RulesRejectedException;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePortInfo;
import kontiki.node.proxy.rules.ServiceProxyModeBackend;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.component.Health;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Syncs one node's Service rules, DNS, network policies and routes with the cluster state, on the
 * thread that calls {@link #run}.
 */
public final class NodeNetworkSyncer implements AutoCloseable {
  private static final Duration SYNC_LOG_INTERVAL = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(NodeNetworkSyncer.class);

  /**
   * The components that apply changes to the node.
   *
   * @param node the network namespace in which commands run
   * @param ranges the cluster's CIDRs, one entry per IP family
   * @param mode the proxy mode
   * @param plugins detects a third-party CNI plugin; empty if none is allowed
   * @param condition reports policy failures on the Node
   */
  public record Backends(
      NetworkNamespaceCommandRunner node,
      List<ClusterCidrs> ranges,
      ProxyMode mode,
      ServiceProxyModeBackend proxy,
      PodNetwork network,
      PodSourceFilter sources,
      Optional<CniPluginDetector> plugins,
      Optional<ClusterDnsServer> dns,
      NetworkConditionReporter condition) {}

  private final LocalNode localNode;
  private final Backends backends;
  private final ProxySyncLoop loop = new ProxySyncLoop(this::apply, System::nanoTime);
  private final ServiceHealthServer healthServer =
      new ServiceHealthServer(loop::isServiceProxyHealthy);
  private final PerServiceCache<ServiceProxyInputResult<Optional<ServiceDnsInfo>>> dnsServices =
      new PerServiceCache<>(ServiceDnsTranslator::translate);
  private final Map<Stage, ProxyWarningEventRecorder> reporters = new EnumMap<>(Stage.class);
  private final ProxySyncMetrics metrics = new ProxySyncMetrics(InstantSource.system());
  private final ConntrackCleaner conntrack;
  private final NodeNetworkConflictResolver nodeNetworks;
  private final EventRecorder events;
  private final ServicePlanner servicePlanner;
  private final LoadBalancerIpAnnouncer balancers;
  private final PodNetworkModeWatcher setting;
  private final ProxyInformers cluster;
  private final NetworkPolicyEnforcer policies;
  private List<ServicePlan> appliedPlans = List.of();
  private volatile ServiceProxyInputResult<List<NodeNetwork>> nodes =
      new ServiceProxyInputResult<>(List.of(), List.of());
  private @Nullable PodNetworkPlan network;
  private Optional<ExternalCniPlugin> plugin = Optional.empty();
  private @Nullable SortedSet<String> announced;

  private EnforcedPolicyScope enforcedScope = new EnforcedPolicyScope(List.of(), Optional.empty());

  /** The load balancer addresses that the rules accept, and this node may announce. */
  private Set<String> acceptedAddresses = Set.of();

  /** Determines which pods network policies are enforced for. */
  private record EnforcedPolicyScope(List<String> ranges, Optional<ExternalCniPlugin> plugin) {}

  /**
   * Creates the proxy and starts its informers.
   *
   * @param fixedMode overrides the cluster's pod network mode
   */
  public NodeNetworkSyncer(
      ApiClient api, LocalNode localNode, Optional<PodNetworkMode> fixedMode, Backends backends) {
    this.localNode = localNode;
    this.backends = backends;
    events = new EventRecorder(api, "kube-proxy", localNode.node(), InstantSource.system());
    conntrack = new ConntrackCleaner(backends.node());
    nodeNetworks = new NodeNetworkConflictResolver(localNode.node(), backends.ranges());
    servicePlanner = new ServicePlanner(localNode.node(), backends.ranges());
    balancers = new LoadBalancerIpAnnouncer(backends.node(), localNode.address());
    setting =
        fixedMode
            .map(PodNetworkModeWatcher::fixed)
            .orElseGet(() ->
                PodNetworkModeWatcher.of(api, () -> loop.markDirty(Stage.RULES, Stage.NETWORK)));
    cluster = new ProxyInformers(api, localNode.node(), loop, events, metrics);
    policies =
        new NetworkPolicyEnforcer(
            api,
            backends.node().command("nft"),
            localNode.node(),
            backends.ranges().stream().map(ClusterCidrs::dnsAddress).collect(Collectors.joining()),
            backends.mode().policyHook(),
            () -> loop.markDirty(Stage.POLICIES));
  }

  /** Waits until the Service, EndpointSlice and Node caches have synced. */
  public void awaitSync() throws InterruptedException {
    for (Informer<?> informer : cluster.informers()) {
      while (!informer.awaitSync(SYNC_LOG_INTERVAL)) {
        LOG.warn("still waiting for the API server");
      }
    }
  }

  /** Runs until its thread is interrupted. */
  public void run() throws InterruptedException {
    awaitSync();
    updateSourceIpPreservation();
    List<Thread> watchers = new ArrayList<>();
    watchers.add(watchCniFiles(List.of(backends.sources().results()), Stage.POLICIES));
    // A pod that starts before the runtime knows of a chained plugin would skip it.
    backends
        .plugins()
        .ifPresent(found -> watchers.add(watchCniFiles(found.directories(), Stage.NETWORK)));
    try {
      loop.run();
    } finally {
      watchers.forEach(Thread::interrupt);
    }
  }

  private Thread watchCniFiles(List<Path> directories, Stage stage) {
    FileWatcher files = new FileWatcher(directories);
    return Thread.ofVirtual()
        .name("cni-files")
        .start(() -> {
          try (files) {
            while (true) {
              if (files.await(FileWatcher.RESYNC_INTERVAL)) {
                loop.markDirty(stage);
              }
            }
          } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** Returns why the node is out of sync with the cluster, or empty if it is not. Thread-safe. */
  public Optional<String> syncError() {
    return loop.syncError();
  }

  /** Writes the metrics of the Service rules. Thread-safe. */
  public void writeMetrics(MetricsWriter out) {
    metrics.write(
        out,
        backends.mode(),
        backends.ranges().stream().map(range -> IpFamily.of(range.cluster())).toList());
  }

  List<ConnectivityProbeTarget> peers() {
    return ProxyObjectReader.peers(nodes.result());
  }

  void addChecks(Health health) {
    health
        .live("loop", loop::livenessError)
        .ready("rules", this::syncError)
        .ready(
            "informer-sync",
            () ->
                cluster.informers().stream()
                    .filter(informer -> !informer.hasSynced())
                    .findFirst()
                    .map(informer -> "waiting for " + informer.name()));
  }

  private void apply(Stage stage, boolean verify) throws IOException {
    checkNodes();
    switch (stage) {
      case RULES -> metrics.record(() -> applyRules(verify));
      case DNS -> applyDns();
      case POLICIES -> applyPoliciesAndReport(verify);
      case NETWORK -> applyNetwork();
      case BALANCERS -> applyLoadBalancers(verify);
    }
  }

  private void checkNodes() {
    if (cluster.takeNetworkChange()) {
      ServiceProxyInputResult<List<NodeNetwork>> next =
          nodeNetworks.accept(cluster.nodes(), cluster.services());
      if (!next.result().equals(nodes.result())) {
        network = null;
        loop.markDirty(Stage.POLICIES, Stage.NETWORK);
      }
      nodes = next;
    }
  }

  private void report(Stage stage, List<ProxySkippedObjectWarning> problems) {
    reporters
        .computeIfAbsent(stage, _ -> new ProxyWarningEventRecorder(events, InstantSource.system()))
        .report(problems);
  }

  private void applyRules(boolean verify) throws IOException {
    long start = System.nanoTime();
    servicePlanner.setZone(cluster.localNode().map(ProxyObjectReader::zone).orElse(""));
    backends.proxy().masqueradeEgress(!setting.isNone());
    ServiceProxyInputResult<List<ServicePlan>> applied =
        servicePlanner.apply(
            proxiedServices(), cluster.slices(), cluster.nodes(), backends.proxy());
    report(Stage.RULES, applied.problems());
    if (!servicePlanner.poolAddresses().equals(acceptedAddresses)) {
      // A Service may have changed in the middle of a round, between this stage and the load
      // balancer stage.
      acceptedAddresses = servicePlanner.poolAddresses();
      loop.markDirty(Stage.BALANCERS);
    }
    List<ServicePlan> plans = applied.result();
    ListDiffByReference<ServicePlan> change = ListDiffByReference.between(appliedPlans, plans);
    if (!conntrack.run(
        ConntrackCleanupPlanner.between(ports(change.removed()), ports(change.added())))) {
      loop.markDirty(Stage.RULES);
    }
    appliedPlans = plans;
    if (!change.removed().equals(change.added())) {
      LOG.info(
          "rules applied: services={} endpoints={} millis={}",
          plans.size(),
          plans.stream().mapToInt(plan -> plan.service().endpoints().size()).sum(),
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
    }
    if (verify) {
      backends.proxy().verify();
    }
  }

  private Collection<Service> proxiedServices() {
    return backends.mode() == ProxyMode.NONE ? List.of() : cluster.services();
  }

  private static List<ServicePortInfo> ports(List<ServicePlan> plans) {
    return plans.stream().map(ServicePlan::service).toList();
  }

  private void applyDns() throws IOException {
    if (backends.dns().isPresent()) {
      List<ServiceProxyInputResult<Optional<ServiceDnsInfo>>> all =
          dnsServices.of(cluster.services(), cluster.slices());
      backends.dns().get().apply(all.stream().flatMap(one -> one.result().stream()).toList());
      report(Stage.DNS, all.stream().flatMap(one -> one.problems().stream()).toList());
    }
  }

  private void applyPoliciesAndReport(boolean verify) throws IOException {
    Optional<Node> node = cluster.localNode();
    try {
      applyPolicies(verify);
      if (verify) {
        policies.verify();
      }
    } catch (IOException failed) {
      if (node.isPresent() && !(failed instanceof NetworkPolicyEnforcer.CacheLoadingException)) {
        backends.condition().reportFailure(node.get(), String.valueOf(failed.getMessage()));
      }
      throw failed;
    } finally {
      updateSourceIpPreservation();
    }
    if (node.isPresent()) {
      backends.condition().reportRecovery(node.get());
      backends.condition().reportScope(node.get(), PolicyEnforcementScope.of(plugin));
    }
  }

  private void updateSourceIpPreservation() {
    if (backends.proxy().preserveSourceIp(policies.mayExist())) {
      // Forces existing flows to be deleted, so that none keeps its old path.
      appliedPlans = List.of();
      loop.markDirty(Stage.RULES);
    }
  }

  private void applyPolicies(boolean verify) throws IOException {
    List<String> ranges = PodNetworkPlan.localPodCidrs(nodes.result(), localNode.node());
    plugin = findPlugin();
    EnforcedPolicyScope next = new EnforcedPolicyScope(ranges, plugin);
    PolicyEnforcementScope scope = PolicyEnforcementScope.of(plugin);
    report(Stage.POLICIES, policies.apply(ranges, scope, nodes.result()));
    filterSources(verify);
    if (!next.equals(enforcedScope)) {
      plugin.ifPresent(one ->
          LOG.warn(
              "another CNI plugin sets up the network of new pods, and network policies {}:"
                  + " plugin={}",
              scope.description(),
              one.type()));
      enforcedScope = next;
      loop.markDirty(Stage.NETWORK);
    }
  }

  /** Without NetworkPolicies, a kernel that cannot filter on bridges may still run pods. */
  private void filterSources(boolean verify) throws IOException {
    if (cluster
        .localNode()
        .map(node -> node.getMetadata().getAnnotations().get(PodSourceFilter.ANNOTATION))
        .equals(Optional.of("off"))) {
      backends.sources().remove();
      return;
    }
    try {
      backends.sources().apply(verify);
    } catch (RulesRejectedException rejected) {
      String message =
          ("cannot stop pods from using each other's addresses (%s): use a kernel with"
                  + " CONFIG_NF_TABLES_BRIDGE, or accept that with 'kontiki ctl annotate node %s"
                  + " %s=off'")
              .formatted(rejected.getMessage(), localNode.node(), PodSourceFilter.ANNOTATION);
      if (policies.mayExist()) {
        throw new IOException(message, rejected);
      }
      LOG.atLevel(verify ? Level.WARN : Level.DEBUG).log(message);
    }
  }

  private Optional<ExternalCniPlugin> findPlugin() throws IOException {
    return backends.plugins().isEmpty() ? Optional.empty() : backends.plugins().get().find(setting);
  }

  /** Running pods keep their routes even if policies fail. The first pods wait for policies. */
  private void applyNetwork() throws IOException {
    PodNetworkMode mode = setting.mode();
    if (network == null || network.mode() != mode) {
      network = PodNetworkPlan.of(mode, nodes.result(), localNode);
    }
    Optional<ExternalCniPlugin> found = findPlugin();
    if (!found.equals(plugin)) {
      plugin = found;
      loop.markDirty(Stage.POLICIES);
    }
    List<ProxySkippedObjectWarning> problems = new ArrayList<>(nodes.problems());
    try {
      backends
          .network()
          .apply(
              network,
              found,
              enforcedScope.equals(new EnforcedPolicyScope(network.localPodCidrs(), found)));
    } catch (NodeRoutesRejectedException unreachable) {
      for (Map.Entry<String, String> error : unreachable.errors().entrySet()) {
        String message = "node " + localNode.node() + " has " + error.getValue();
        cluster
            .node(error.getKey())
            .ifPresent(
                node -> problems.add(new ProxySkippedObjectWarning(node, "RouteFailed", message)));
      }
    }
    report(Stage.NETWORK, problems);
    List<String> ignored = backends.plugins().map(CniPluginDetector::problems).orElse(List.of());
    cluster
        .node(localNode.node())
        .ifPresent(node -> backends.condition().reportFileProblems(node, ignored));
  }

  private void applyLoadBalancers(boolean verify) throws IOException {
    List<Service> services =
        proxiedServices().stream().filter(ProxyInformers::isLoadBalancer).toList();
    List<EndpointSlice> slices = cluster.slicesOf(services);
    SortedSet<String> addresses =
        services.isEmpty()
            ? new TreeSet<>()
            : LoadBalancerAnnouncements.of(services, slices, cluster.nodes(), localNode.node());
    addresses.retainAll(acceptedAddresses);
    healthServer.apply(ServiceHealthServer.of(services, slices, localNode.node()));
    if (verify || !addresses.equals(announced)) {
      announced = null;
      balancers.apply(addresses);
      announced = addresses;
    }
  }

  @Override
  public void close() {
    policies.close();
    cluster.close();
    setting.close();
    events.close();
  }
}
