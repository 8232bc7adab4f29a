package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kontiki.node.proxy.ProxyLoop.Part;
import kontiki.node.proxy.dns.ClusterDns;
import kontiki.node.proxy.dns.NamesView;
import kontiki.node.proxy.dns.ServiceNames;
import kontiki.node.proxy.input.Problem;
import kontiki.node.proxy.input.ProblemReporter;
import kontiki.node.proxy.input.Translation;
import kontiki.node.proxy.network.BalancerAddresses;
import kontiki.node.proxy.network.OtherPlugin;
import kontiki.node.proxy.network.OtherPlugins;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkPlan;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.network.PodNetworkPlan.Own;
import kontiki.node.proxy.network.PodNetworkSetting;
import kontiki.node.proxy.network.UnreachableNodesException;
import kontiki.node.proxy.peers.Peer;
import kontiki.node.proxy.policy.Policies;
import kontiki.node.proxy.policy.PolicyScope;
import kontiki.node.proxy.program.Surroundings;
import kontiki.node.proxy.rules.ConntrackPlan;
import kontiki.node.proxy.rules.Difference;
import kontiki.node.proxy.rules.Ranges;
import kontiki.node.proxy.rules.ServicePlan;
import kontiki.node.proxy.rules.ServicePort;
import kontiki.node.proxy.rules.ServiceProxy;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.Health;
import kontiki.orchestrator.client.Informer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs one node's Service rules, DNS, network policies and routes with the cluster state, on the
 * thread that calls {@link #run}.
 */
public final class NodeProxy implements AutoCloseable {
  private static final Duration SYNC_REPORT = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(NodeProxy.class);

  /**
   * The components that apply changes to the node.
   *
   * @param node the network namespace in which commands run
   * @param ranges the cluster's CIDRs, one entry per IP family
   * @param mode the proxy mode
   * @param plugins detects a third-party CNI plugin; empty if none is allowed
   * @param condition reports policy failures on the Node
   */
  public record Executors(
      Surroundings node,
      List<Ranges> ranges,
      ProxyMode mode,
      ServiceProxy proxy,
      PodNetwork network,
      Optional<OtherPlugins> plugins,
      Optional<ClusterDns> dns,
      NetworkCondition condition) {}

  private final Own own;
  private final Executors executors;
  private final ProxyLoop loop = new ProxyLoop(this::apply, System::nanoTime);
  private final HealthCheckPorts checks = new HealthCheckPorts(loop::leadsServices);
  private final PerService<Translation<Optional<ServiceNames>>> names =
      new PerService<>(NamesView::translate);
  private final Map<Part, ProblemReporter> reporters = new EnumMap<>(Part.class);
  private final ConntrackCleaner conntrack;
  private final NodeNetworks nodeNetworks;
  private final EventRecorder events;
  private final ServiceView view;
  private final BalancerAddresses balancers;
  private final PodNetworkSetting setting;
  private final ClusterWatch cluster;
  private final Policies policies;
  private List<ServicePlan> led = List.of();
  private volatile Translation<List<NodeNetwork>> nodes = new Translation<>(List.of(), List.of());
  private @Nullable PodNetworkPlan network;
  private Optional<OtherPlugin> plugin = Optional.empty();
  private @Nullable SortedSet<String> announced;

  private Policed policed = new Policed(List.of(), Optional.empty());

  /** The load balancer addresses that the rules accept, and this node may announce. */
  private Set<String> acceptedAddresses = Set.of();

  /** Determines which pods network policies are enforced for. */
  private record Policed(List<String> ranges, Optional<OtherPlugin> plugin) {}

  /**
   * Creates the proxy and starts its informers.
   *
   * @param fixed overrides the cluster's pod network mode
   */
  public NodeProxy(ApiClient api, Own own, Optional<PodNetworkMode> fixed, Executors executors) {
    this.own = own;
    this.executors = executors;
    events = new EventRecorder(api, "kube-proxy", own.node(), InstantSource.system());
    conntrack = new ConntrackCleaner(executors.node());
    nodeNetworks = new NodeNetworks(own.node(), executors.ranges());
    view = new ServiceView(own.node(), executors.ranges());
    balancers = new BalancerAddresses(executors.node().command("ip"), own.address());
    setting =
        fixed
            .map(PodNetworkSetting::fixed)
            .orElseGet(() -> PodNetworkSetting.of(api, () -> loop.changed(Part.NETWORK)));
    cluster = new ClusterWatch(api, own.node(), loop, events);
    policies =
        new Policies(
            api,
            executors.node().command("nft"),
            own.node(),
            executors.ranges().stream().map(Ranges::names).collect(Collectors.joining()),
            executors.mode().policies(),
            () -> loop.changed(Part.POLICIES));
  }

  /** Waits until the Service, EndpointSlice and Node caches have synced. */
  public void awaitSync() throws InterruptedException {
    for (Informer<?> informer : cluster.informers()) {
      while (!informer.awaitSync(SYNC_REPORT)) {
        LOG.warn("still waiting for the API server");
      }
    }
  }

  /** Runs until its thread is interrupted. */
  public void run() throws InterruptedException {
    awaitSync();
    fitServicesToPolicies();
    loop.run();
  }

  /**
   * Returns why the node is out of sync with the cluster, or empty if it is in sync. Thread-safe.
   */
  public Optional<String> behind() {
    return loop.behind();
  }

  List<Peer> peers() {
    return ClusterView.peers(nodes.result());
  }

  void addChecks(Health health) {
    health
        .live("loop", loop::stuck)
        .ready("rules", this::behind)
        .ready(
            "informer-sync",
            () ->
                cluster.informers().stream()
                    .filter(informer -> !informer.hasSynced())
                    .findFirst()
                    .map(informer -> "waiting for " + informer.name()));
  }

  private void apply(Part part, boolean verifies) throws IOException {
    checkNodes();
    switch (part) {
      case RULES -> applyRules(verifies);
      case DNS -> applyNames();
      case POLICIES -> applyPoliciesAndTell(verifies);
      case NETWORK -> applyNetwork();
      case BALANCERS -> applyBalancers(verifies);
    }
  }

  private void checkNodes() {
    if (cluster.takeNetworkChange()) {
      Translation<List<NodeNetwork>> next =
          nodeNetworks.accept(cluster.nodes(), cluster.services());
      if (!next.result().equals(nodes.result())) {
        network = null;
        loop.changed(Part.POLICIES, Part.NETWORK);
      }
      nodes = next;
    }
  }

  private void report(Part part, List<Problem> problems) {
    reporters
        .computeIfAbsent(part, _ -> new ProblemReporter(events, InstantSource.system()))
        .report(problems);
  }

  private void applyRules(boolean verifies) throws IOException {
    long start = System.nanoTime();
    view.inZone(cluster.own().map(ClusterView::zone).orElse(""));
    Translation<List<ServicePlan>> applied =
        view.apply(cluster.services(), cluster.slices(), cluster.nodes(), executors.proxy());
    report(Part.RULES, applied.problems());
    if (!view.poolAddresses().equals(acceptedAddresses)) {
      // A Service may have changed in the middle of a round, between this stage and the load
      // balancer stage.
      acceptedAddresses = view.poolAddresses();
      loop.changed(Part.BALANCERS);
    }
    List<ServicePlan> plans = applied.result();
    Difference<ServicePlan> change = Difference.between(led, plans);
    if (!conntrack.run(ConntrackPlan.between(ports(change.gone()), ports(change.come())))) {
      loop.changed(Part.RULES);
    }
    led = plans;
    if (!change.gone().equals(change.come())) {
      LOG.info(
          "rules applied: services={} endpoints={} millis={}",
          plans.size(),
          plans.stream().mapToInt(plan -> plan.service().endpoints().size()).sum(),
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
    }
    if (verifies) {
      executors.proxy().verify();
    }
  }

  private static List<ServicePort> ports(List<ServicePlan> plans) {
    return plans.stream().map(ServicePlan::service).toList();
  }

  private void applyNames() throws IOException {
    if (executors.dns().isPresent()) {
      List<Translation<Optional<ServiceNames>>> all =
          names.of(cluster.services(), cluster.slices());
      executors.dns().get().apply(all.stream().flatMap(one -> one.result().stream()).toList());
      report(Part.DNS, all.stream().flatMap(one -> one.problems().stream()).toList());
    }
  }

  private void applyPoliciesAndTell(boolean verifies) throws IOException {
    Optional<Node> node = cluster.own();
    try {
      applyPolicies();
      if (verifies) {
        policies.verify();
      }
    } catch (IOException failed) {
      node.ifPresent(one -> executors.condition().failed(one, String.valueOf(failed.getMessage())));
      throw failed;
    } finally {
      fitServicesToPolicies();
    }
    if (node.isPresent()) {
      executors.condition().mended(node.get());
    }
  }

  private void fitServicesToPolicies() {
    if (executors.proxy().showClients(policies.mayExist())) {
      // Forces existing flows to be deleted, so that none keeps its old path.
      led = List.of();
      loop.changed(Part.RULES);
    }
  }

  private void applyPolicies() throws IOException {
    List<String> ranges = PodNetworkPlan.ownRanges(nodes.result(), own.node());
    plugin = plugin();
    Policed next = new Policed(ranges, plugin);
    PolicyScope scope = PolicyScope.of(next.plugin());
    report(Part.POLICIES, policies.apply(ranges, scope, nodes.result()));
    if (!next.equals(policed)) {
      next.plugin()
          .ifPresent(one ->
              LOG.warn(
                  "another CNI plugin sets up the network of new pods, and network policies {}:"
                      + " plugin={}",
                  scope.words(),
                  one.type()));
      policed = next;
      loop.changed(Part.NETWORK);
    }
  }

  private Optional<OtherPlugin> plugin() throws IOException {
    return executors.plugins().isEmpty()
        ? Optional.empty()
        : executors.plugins().get().find(setting);
  }

  /**
   * Running pods keep their routes even if policies fail. The first pods wait until policies are
   * applied.
   */
  private void applyNetwork() throws IOException {
    PodNetworkMode mode = setting.mode();
    if (network == null || network.mode() != mode) {
      network = PodNetworkPlan.of(mode, nodes.result(), own);
    }
    Optional<OtherPlugin> found = plugin();
    if (!found.equals(plugin)) {
      plugin = found;
      loop.changed(Part.POLICIES);
    }
    List<Problem> problems = new ArrayList<>(nodes.problems());
    try {
      executors
          .network()
          .apply(network, found, policed.equals(new Policed(network.ownRanges(), found)));
    } catch (UnreachableNodesException some) {
      for (Map.Entry<String, String> error : some.errors().entrySet()) {
        String message = "node " + own.node() + " has " + error.getValue();
        cluster
            .node(error.getKey())
            .ifPresent(node -> problems.add(new Problem(node, "RouteFailed", message)));
      }
    }
    report(Part.NETWORK, problems);
  }

  private void applyBalancers(boolean verifies) throws IOException {
    List<Service> services = cluster.services().stream().filter(ClusterWatch::isBalanced).toList();
    List<EndpointSlice> slices = cluster.slicesOf(services);
    SortedSet<String> addresses =
        services.isEmpty()
            ? new TreeSet<>()
            : Announcements.of(services, slices, cluster.nodes(), own.node());
    addresses.retainAll(acceptedAddresses);
    if (verifies || !addresses.equals(announced)) {
      announced = null;
      balancers.apply(addresses);
      announced = addresses;
    }
    checks.apply(HealthCheckPorts.of(services, slices, own.node()));
  }

  @Override
  public void close() {
    policies.close();
    cluster.close();
    setting.close();
    events.close();
  }
}
