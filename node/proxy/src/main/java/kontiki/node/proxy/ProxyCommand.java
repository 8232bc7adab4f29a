package kontiki.node.proxy;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.base.platform.NetworkNamespace;
import kontiki.base.process.CommandRunner;
import kontiki.base.zpages.ZPages;
import kontiki.node.proxy.NetworkConditionReporter.NodeClientProvider;
import kontiki.node.proxy.NodeNetworkSyncer.Backends;
import kontiki.node.proxy.dns.ClusterDnsServer;
import kontiki.node.proxy.dns.DnsServerOptions;
import kontiki.node.proxy.network.CniConfigFiles;
import kontiki.node.proxy.network.CniPluginDetector;
import kontiki.node.proxy.network.LoadBalancerIpAnnouncer;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkPlan.LocalNode;
import kontiki.node.proxy.network.PodSourceFilter;
import kontiki.node.proxy.peers.NodeConnectivityProber;
import kontiki.node.proxy.policy.NetworkPolicyEnforcer;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.node.proxy.relay.LoopbackPortRelays;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.node.proxy.rules.IpvsScheduler;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.component.ComponentMetrics;
import kontiki.orchestrator.component.Health;
import kontiki.orchestrator.component.HealthFlags;
import kontiki.orchestrator.component.OomScoreAdj;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code proxy} command: runs a node's proxy in the current network namespace. */
@Command(
    name = "proxy",
    mixinStandardHelpOptions = true,
    description = {
      "Run the Service proxy, pod network and DNS of one node.",
      "Writes nftables rules for Services and network policies, routes to the other",
      "nodes' pods, and the CNI configuration.",
      "Serves cluster DNS to the node's pods."
    },
    footer = {
      "",
      "Example (as root, in the node's network namespace):",
      "  nsenter --net=/run/netns/kn1 kontiki proxy --kubeconfig proxy.conf --node-name kn1 \\",
      "    --node-ip 10.200.0.11 --cni-conf-dir /var/lib/kontiki/nodes/kn1/cni \\",
      "    --cni-data-dir /var/lib/kontiki/nodes/kn1/ipam"
    })
public final class ProxyCommand implements Callable<Integer> {

  private static final Logger LOG = LoggerFactory.getLogger(ProxyCommand.class);
  private static final List<String> NFT = List.of("nft");
  private static final List<String> IP = List.of("ip");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--kubeconfig",
      required = true,
      paramLabel = "FILE",
      description = "Kubeconfig for connecting to the API server.")
  private Path kubeconfig = Path.of("");

  @Option(
      names = "--node-name",
      required = true,
      paramLabel = "NAME",
      description = "Name of the Node object.")
  private String nodeName = "";

  @Option(
      names = "--node-ip",
      required = true,
      paramLabel = "ADDRESS",
      description = "IP address of the node.")
  private String nodeIp = "";

  @Option(
      names = "--proxy-mode",
      defaultValue = "nftables",
      paramLabel = "MODE",
      description = "Proxy mode: nftables, iptables, ipvs, userspace, none (default: nftables).")
  private String mode = "";

  @Option(
      names = "--ipvs-scheduler",
      paramLabel = "NAME",
      description = "Scheduler of the ipvs mode, such as rr, lc, sh or mh (default: rr).")
  private String ipvsScheduler = "";

  @Option(
      names = "--pod-network",
      paramLabel = "MODE",
      description = {
        "Pod network between nodes: routes, vxlan, encrypted, cloud, none (default: the",
        "cluster's setting, or else routes)."
      })
  private @Nullable String podNetwork;

  @Option(
      names = "--cluster-cidr",
      defaultValue = "10.244.0.0/16",
      paramLabel = "CIDR",
      description = "Pod CIDR; comma-separated for dual-stack (default: ${DEFAULT-VALUE}).")
  private String clusterCidr = "";

  @Option(
      names = "--service-cluster-ip-range",
      defaultValue = "10.96.0.0/16",
      paramLabel = "CIDR",
      description = "Service CIDR; comma-separated for dual-stack (default: ${DEFAULT-VALUE}).")
  private String serviceRange = "";

  @Option(
      names = "--cni-conf-dir",
      defaultValue = "/etc/cni/net.d",
      paramLabel = "DIR",
      description =
          "The container runtime's CNI configuration directory (default: ${DEFAULT-VALUE}).")
  private Path cniConfDir = Path.of("");

  @Option(
      names = "--cni-data-dir",
      defaultValue = "/var/lib/cni/networks",
      paramLabel = "DIR",
      description = "Directory for the IP allocations of host-local (default: ${DEFAULT-VALUE}).")
  private Path cniDataDir = Path.of("");

  @Option(
      names = "--cni-bin-dir",
      paramLabel = "DIR",
      description = {
        "The container runtime's CNI binary directory, as created by 'up', 'init' and 'join'. If"
            + " set,",
        "other plugins can be installed in /etc/cni/net.d and /opt/cni/bin."
      })
  private @Nullable Path cniBinDir;

  @Option(
      names = "--cni-root",
      defaultValue = "/",
      paramLabel = "DIR",
      description =
          "Directory that holds the node's etc/cni and opt/cni (default: ${DEFAULT-VALUE}).")
  private Path cniRoot = Path.of("");

  @Option(
      names = "--oom-score-adj",
      defaultValue = OomScoreAdj.DEFAULT,
      paramLabel = "NUMBER",
      description =
          "This process's OOM score adjustment, -1000 to 1000 (default: ${DEFAULT-VALUE}).")
  private String oomScoreAdj = "";

  @Option(
      names = "--relay-loopback-ports",
      description =
          "Also open the loopback ports of Compose projects in the network namespace of the parent"
              + " process, as the nodes of 'up' do.")
  private boolean relayLoopbackPorts;

  @Mixin private DnsServerOptions dnsFlags = new DnsServerOptions();
  @Mixin private ProxyCredentialFlags tunnelFlags = new ProxyCredentialFlags();
  @Mixin private HealthFlags healthFlags = new HealthFlags();

  @Option(names = "--cleanup", description = "Remove the rules of an earlier run, and exit.")
  private boolean cleanup;

  private final ComponentMetrics metrics = new ComponentMetrics();
  private final PrometheusRegistry connectivityMetrics = new PrometheusRegistry();

  /** Returns the value of --ipvs-scheduler, or throws ParameterException if it is invalid. */
  public IpvsScheduler ipvsScheduler() {
    try {
      return IpvsScheduler.of(ipvsScheduler);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
  }

  /** Removes the rules and load balancer IPs that any proxy left in this network namespace. */
  public static void removeRules() throws IOException {
    ProxyMode.removeAll(NetworkNamespaceCommandRunner.CURRENT);
    NetworkPolicyEnforcer.removeRules(NFT);
    new LoadBalancerIpAnnouncer(NetworkNamespaceCommandRunner.CURRENT, "").remove();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ProxyMode proxyMode = proxyMode();
    IpvsScheduler scheduler = ipvsScheduler();
    Optional<PodNetworkMode> network = Optional.ofNullable(podNetwork).map(PodNetworkMode::of);
    List<String> own = List.of((clusterCidr + "," + serviceRange).split(","));
    Optional<ClusterDnsServer> dns = dnsFlags.server(own, IP);
    if (cleanup) {
      removeRules();
      if (dns.isPresent()) {
        dns.get().remove();
      }
      return 0;
    }
    checkAddress();
    checkScheduler(proxyMode, scheduler);
    if (proxyMode == ProxyMode.NONE && dns.isPresent()) {
      // Without rules, nothing would keep other hosts from the DNS address.
      dns.get().remove();
      dns = Optional.empty();
    }
    OomScoreAdj.apply(oomScoreAdj);
    Optional<NetworkNamespace> host =
        relayLoopbackPorts ? Optional.of(NetworkNamespace.ofParentProcess()) : Optional.empty();
    try (ApiClient api =
        metrics.instrument(ApiClient.forComponent(KubeConfig.load(kubeconfig), "kube-proxy"))) {
      Health health =
          new Health().ready("informer-sync", () -> Optional.of("waiting for the API server"));
      Map<String, HttpHandler> handlers = diagnosticHandlers(health, dns);
      // The server runs until the process exits. The proxy adds its checks and handlers once it is
      // created.
      healthFlags.serve(health, handlers);
      api.awaitServer();
      List<ClusterCidrs> ranges = ClusterCidrs.all(clusterCidr, serviceRange, dnsFlags.address());
      NodeClientProvider nodeClient = tunnelFlags.nodeClient(api);
      Backends backends =
          new Backends(
              NetworkNamespaceCommandRunner.CURRENT,
              ranges,
              proxyMode,
              proxyMode.proxy(
                  NetworkNamespaceCommandRunner.CURRENT,
                  ranges,
                  SelectorProvider.provider(),
                  scheduler),
              new PodNetwork(
                  NetworkNamespaceCommandRunner.CURRENT,
                  new CniConfigFiles(
                      cniConfDir,
                      cniBinDir == null ? cniConfDir : cniRoot.resolve(CniPluginDetector.CONF_DIR)),
                  cniDataDir,
                  tunnelFlags.keys(nodeName, nodeClient)),
              new PodSourceFilter(
                  NetworkNamespaceCommandRunner.CURRENT, PodSourceFilter.CNI_RESULTS),
              plugins(),
              dns,
              new NetworkConditionReporter(nodeClient, InstantSource.system()));
      LocalNode node = new LocalNode(nodeName, nodeIp, List.of(clusterCidr.split(",")));
      try (NodeNetworkSyncer proxy = new NodeNetworkSyncer(api, node, network, backends)) {
        dns.ifPresent(server -> server.watchConfig(api));
        host.ifPresent(namespace -> LoopbackPortRelays.start(api, nodeName, namespace));
        proxy.addChecks(health);
        metrics.registry().add(proxy::writeMetrics);
        run(proxy, handlers);
      }
    }
    return 0;
  }

  /** Returns a mutable map of the pages by path. Without a DNS server, its metrics are empty. */
  private Map<String, HttpHandler> diagnosticHandlers(
      Health health, Optional<ClusterDnsServer> dns) {
    Map<String, HttpHandler> handlers =
        new ConcurrentHashMap<>(metrics.handlers(health, connectivityMetrics));
    MetricsRegistry dnsMetrics = new MetricsRegistry();
    dns.ifPresent(server -> dnsMetrics.add(server::writeMetrics));
    handlers.put("/metrics/dns", exchange -> ComponentMetrics.respond(dnsMetrics, exchange));
    dns.ifPresent(
        server -> handlers.put("/dns/failures", exchange -> serveFailedLookups(server, exchange)));
    HttpHandler zpages = this::serveZPage;
    handlers.put(ZPages.STATUSZ, zpages);
    handlers.put(ZPages.FLAGZ, zpages);
    return handlers;
  }

  private static void serveFailedLookups(ClusterDnsServer dns, HttpExchange exchange) {
    JsonArray items = new JsonArray();
    for (String client : exchange.query("clients").orElse("").split(",", 2)) {
      IpAddressParser.parse(client)
          .ifPresent(address -> items.addAll(dns.failedLookups(InetAddress.ofLiteral(address))));
    }
    exchange.respond(
        200,
        Headers.of("content-type", "application/json"),
        Json.write(JsonObject.of("items", items)));
  }

  private void serveZPage(HttpExchange exchange) throws IOException {
    ZPages.Response page =
        new ZPages("kube-proxy", spec, "/healthz", "/livez", "/readyz", "/metrics")
            .respond(exchange.path(), exchange.header("accept").orElse(""))
            .orElseThrow();
    exchange.respond(page.status(), Headers.of("content-type", page.contentType()), page.body());
  }

  private Optional<CniPluginDetector> plugins() {
    return Optional.ofNullable(cniBinDir)
        .map(own ->
            new CniPluginDetector(
                cniRoot.resolve(CniPluginDetector.CONF_DIR),
                cniRoot.resolve(CniPluginDetector.BIN_DIR),
                own));
  }

  private ProxyMode proxyMode() {
    try {
      ProxyMode wanted = ProxyMode.of(mode);
      wanted.check();
      return wanted;
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage());
    }
  }

  private void checkScheduler(ProxyMode proxyMode, IpvsScheduler scheduler) throws IOException {
    if (proxyMode == ProxyMode.IPVS) {
      Optional<String> missing =
          scheduler.missingRequirement(
              NetworkNamespaceCommandRunner.CURRENT, IpFamily.ofAll(clusterCidr));
      if (missing.isPresent()) {
        throw new IOException(missing.get());
      }
    } else if (scheduler != IpvsScheduler.RR) {
      LOG.warn("--ipvs-scheduler has no effect without --proxy-mode=ipvs: mode={}", mode);
    }
  }

  /** Checks that this network namespace has the node's IP. The rules would do harm in any other. */
  private void checkAddress() throws IOException {
    if (CommandRunner.run("ip", "-o", "addr", "show", "to", nodeIp).isBlank()) {
      throw new IOException(
          "no interface here has the address "
              + nodeIp
              + ": start the proxy in the network namespace of the node, with its address");
    }
  }

  private void run(NodeNetworkSyncer proxy, Map<String, HttpHandler> handlers)
      throws InterruptedException {

    NodeConnectivityProber peers =
        new NodeConnectivityProber(
            nodeName,
            proxy::peers,
            healthFlags.port(),
            tunnelFlags::identity,
            InstantSource.system(),
            connectivityMetrics);
    handlers.put(NodeConnectivityProber.PATH, peers::serveResults);

    proxy.awaitSync();
    if (healthFlags.port() > 0) {
      peers.start();
    }
    LOG.info("proxy started: node={} mode={}", nodeName, mode);
    proxy.run();
  }
}
