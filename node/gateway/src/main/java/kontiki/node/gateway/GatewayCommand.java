package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClassBuilder;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.node.gateway.gatewayapi.GatewayApiTranslator;
import kontiki.node.gateway.gatewayapi.GatewayServices;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.virtualip.VirtualIpController;
import kontiki.node.gateway.wire.GatewayLimits;
import kontiki.node.gateway.wire.GatewayServer;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.component.ComponentMetrics;
import kontiki.orchestrator.component.DurationFlag;
import kontiki.orchestrator.component.Health;
import kontiki.orchestrator.component.HealthFlags;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the gateway. It must run on a node, where pod IPs are reachable. */
@Command(
    name = "gateway",
    mixinStandardHelpOptions = true,
    description = {
      "Run the ingress gateway: serves the cluster's Ingresses, and its HTTPRoutes and GRPCRoutes",
      "if the Gateway API is installed.",
      "Proxies HTTP/1.1, HTTP/2, WebSocket and gRPC traffic to ready pods."
    },
    footer = {
      "",
      "Example (on a node, as root for ports below 1024):",
      "  kontiki gateway --kubeconfig gateway.conf --publish-address 203.0.113.7",
      "",
      "Then:",
      "  kontiki ctl apply -f ingress.yaml",
      "  curl --resolve web.example:80:203.0.113.7 http://web.example/"
    })
public final class GatewayCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayCommand.class);
  private static final Duration CLASS_RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration SYNC_LOG_INTERVAL = Duration.ofSeconds(10);
  private static final int MAX_PORT = 65_535;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--kubeconfig",
      required = true,
      paramLabel = "FILE",
      description = "Kubeconfig file for the API server.")
  private Path kubeconfig = Path.of("");

  @Option(
      names = "--listen-address",
      defaultValue = "0.0.0.0",
      paramLabel = "ADDRESS",
      description = "Address to listen on; can be repeated (default: ${DEFAULT-VALUE}).")
  private List<String> addresses = List.of();

  @Option(
      names = "--http-port",
      defaultValue = "80",
      paramLabel = "PORT",
      description = "HTTP port; 0 disables it (default: ${DEFAULT-VALUE}).")
  private int httpPort;

  @Option(
      names = "--https-port",
      defaultValue = "443",
      paramLabel = "PORT",
      description = "HTTPS port; 0 disables it (default: ${DEFAULT-VALUE}).")
  private int httpsPort;

  @Option(
      names = "--publish-address",
      paramLabel = "ADDRESS",
      description = {
        "IP address or hostname at which clients reach the gateway, written to the status of",
        "Ingresses; can be repeated. Must be the same for all gateways of a cluster."
      })
  private List<String> publishFlags = List.of();

  @Option(
      names = "--node",
      paramLabel = "NAME=ADDRESS",
      description = {
        "Name and IP address of this node. If set, a Gateway that cannot share the published",
        "address gets a dedicated one from a Service of type LoadBalancer."
      })
  private @Nullable String node;

  @Option(
      names = "--ingress-class",
      defaultValue = "kontiki",
      paramLabel = "NAME",
      description = {
        "IngressClass to create if it is missing (default: ${DEFAULT-VALUE}).",
        "It becomes the default class unless there already is one."
      })
  private String className = "";

  @Option(
      names = "--trusted-proxy",
      paramLabel = "CIDR",
      description = {"Proxies whose X-Forwarded-For header is trusted; can be repeated."})
  private List<String> trustedProxies = List.of();

  @Option(
      names = {"--response-timeout", "--answer-timeout"},
      defaultValue = "60s",
      converter = DurationFlag.class,
      paramLabel = "DURATION",
      description = "How long to wait for a pod to start its response (default: ${DEFAULT-VALUE}).")
  private Duration responseTimeout = Duration.ZERO;

  @Option(
      names = "--idle-timeout",
      defaultValue = "10m",
      converter = DurationFlag.class,
      paramLabel = "DURATION",
      description =
          "How long a connection may be idle before it is closed (default: ${DEFAULT-VALUE}).")
  private Duration idleTimeout = Duration.ZERO;

  @Mixin private GatewayClusterNetworkFlags networkFlags = new GatewayClusterNetworkFlags();

  @Mixin private GatewayFailoverFlags failoverFlags = new GatewayFailoverFlags();

  @Mixin private HealthFlags healthFlags = new HealthFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    validateFlags();
    List<String> published = publishFlags.isEmpty() ? failoverFlags.virtualIps() : publishFlags;
    Optional<GatewayServices.Node> localNode = Optional.ofNullable(node).map(this::parseNode);
    InstantSource clock = InstantSource.system();
    ComponentMetrics common = new ComponentMetrics();
    KubeConfig config = KubeConfig.load(kubeconfig);
    Supplier<ApiClient> clients = () -> ApiClient.forComponent(config, "kontiki-gateway");
    ApiClient api = common.instrument(clients.get());
    GatewayController controller =
        new GatewayController(
            api,
            new GatewayApiTranslator.AddressConfig(
                httpPort, httpsPort, published, localNode.isPresent()),
            localNode,
            networkFlags.network(
                Stream.concat(listeners(httpPort).stream(), listeners(httpsPort).stream())
                    .toList()),
            clock);
    List<Integer> ports = Stream.of(httpPort, httpsPort).filter(port -> port != 0).toList();
    Optional<VirtualIpController> virtualIp =
        failoverFlags
            .virtualIp(ports.getLast())
            .map(address -> new VirtualIpController(api, clients, address, ports, clock));
    PrometheusRegistry metrics = new PrometheusRegistry();
    AtomicBoolean isListening = new AtomicBoolean();
    Health health =
        health(controller)
            .live("virtual-ip", () -> virtualIp.flatMap(VirtualIpController::stuck))
            .ready(
                "listeners",
                () -> isListening.get() ? Optional.empty() : Optional.of("not listening yet"));
    // The health server runs until the process exits.
    healthFlags.serve(health, common.handlers(health, metrics));
    api.awaitServer();
    controller.start();
    while (!controller.awaitSync(SYNC_LOG_INTERVAL)) {
      LOG.warn("still waiting for the API server kinds={}", String.join(",", controller.waiting()));
    }
    while (!ensureIngressClass(api, className, controller.classes().store().list())) {
      Thread.sleep(CLASS_RETRY_DELAY);
    }
    GatewayServer.DynamicConfig sources =
        new GatewayServer.DynamicConfig(
            controller::router,
            controller::certificates,
            this::isTrustedProxy,
            failoverFlags::sendsProxyProtocol);
    GatewayServer server =
        GatewayServer.start(
            listeners(httpPort),
            listeners(httpsPort),
            sources,
            GatewayLimits.DEFAULT.withTimeouts(responseTimeout, idleTimeout),
            metrics);
    for (InetSocketAddress address : listeners(failoverFlags.healthCheckPort())) {
      var _ = server.listenForHealthChecks(address, sources);
    }
    isListening.set(true);
    controller.serveDedicatedAddresses(server, sources);
    virtualIp.ifPresent(VirtualIpController::start);
    Runnable shutdown = () -> shutDown(server, virtualIp);
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().name("gateway-end").unstarted(shutdown));
    LOG.info("gateway started addresses={}", server.addresses());
    Thread.currentThread().join();
    return 0;
  }

  /** Lets the requests finish, and sends new clients to another gateway. */
  private static void shutDown(GatewayServer server, Optional<VirtualIpController> virtualIp) {
    LOG.info("draining connections");
    virtualIp.ifPresent(VirtualIpController::stopCompeting);
    try (server) {
      server.drain();
      if (virtualIp.isPresent()) {
        virtualIp.get().handOver(server::finishConnections);
      } else {
        server.finishConnections();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    LOG.info("gateway stopped");
  }

  /** Throws if the gateway would not work with these flags on this host. */
  public void checkFlags() throws IOException {
    validateFlags();
    if (publishFlags.stream().anyMatch(String::isBlank)) {
      throw new ParameterException(
          spec.commandLine(), "--publish-address is empty: give an IP address or a hostname");
    }
    if (spec.commandLine().getParseResult().hasMatchedOption("--virtual-ip")
        && failoverFlags.virtualIps().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--virtual-ip is empty: give an IP address, such as 10.0.0.100");
    }
    failoverFlags.checkHost();
  }

  private void validateFlags() {
    for (int port : new int[] {httpPort, httpsPort, failoverFlags.healthCheckPort()}) {
      if (port < 0 || port > MAX_PORT) {
        throw new ParameterException(
            spec.commandLine(), port + " is not a valid port: use 0 to 65535");
      }
    }
    if (httpPort == 0 && httpsPort == 0) {
      throw new ParameterException(
          spec.commandLine(), "both ports are disabled: set --http-port or --https-port");
    }
    for (String proxy : trustedProxies) {
      if (!IpAddresses.isCidr(proxy)) {
        throw new ParameterException(
            spec.commandLine(), "--trusted-proxy " + proxy + " is not a CIDR such as 10.0.0.0/8");
      }
    }
  }

  private GatewayServices.Node parseNode(String text) {
    String[] parts = text.split("=", 2);
    if (parts.length < 2
        || !Names.dnsSubdomain(parts[0]).isEmpty()
        || !IpAddresses.isAddress(parts[1])) {
      throw new ParameterException(
          spec.commandLine(), "--node " + text + " is invalid: use the form node-1=10.0.0.5");
    }
    return new GatewayServices.Node(parts[0], parts[1]);
  }

  private List<InetSocketAddress> listeners(int port) {
    return port == 0
        ? List.of()
        : addresses.stream().map(address -> new InetSocketAddress(address, port)).toList();
  }

  private boolean isTrustedProxy(InetAddress client) {
    String address = IpAddresses.text(client);
    String cidr = address + (address.indexOf(':') < 0 ? "/32" : "/128");
    return trustedProxies.stream().anyMatch(proxy -> IpAddresses.isWithin(cidr, proxy));
  }

  private Health health(GatewayController controller) {
    return new Health()
        .live("routes", controller::stuck)
        .live("ingress-status", controller::ingressStatusStuck)
        .ready(
            "informer-sync",
            () ->
                controller.hasSynced()
                    ? Optional.empty()
                    : Optional.of("waiting for " + String.join(",", controller.waiting())));
  }

  /**
   * Creates the gateway's IngressClass unless it exists. Beside other classes it is not the
   * default: as the newest, it would win over the one that the operator marks.
   *
   * @return false if the API server is unavailable and the call should be retried
   */
  static boolean ensureIngressClass(ApiClient api, String className, List<IngressClass> classes) {
    if (classes.stream().anyMatch(one -> one.getMetadata().getName().equals(className))) {
      return true;
    }
    boolean isDefault = classes.isEmpty();
    try {
      api.resource(IngressClass.class)
          .create(
              new IngressClassBuilder()
                  .withNewMetadata()
                  .withName(className)
                  .withAnnotations(isDefault ? Map.of(IngressClasses.DEFAULT, "true") : Map.of())
                  .endMetadata()
                  .withNewSpec()
                  .withController(IngressClasses.CONTROLLER)
                  .endSpec()
                  .build());
      LOG.info("created ingress class name={} default={}", className, isDefault);
    } catch (ApiException e) {
      if (e.isRetriable()) {
        LOG.warn("cannot create the ingress class yet name={} cause={}", className, e.getMessage());
        return false;
      }
      // Another gateway may have created it first.
      if (!e.isAlreadyExists()) {
        throw e;
      }
    }
    return true;
  }
}
