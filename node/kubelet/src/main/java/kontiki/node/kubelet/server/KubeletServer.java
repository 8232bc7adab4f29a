package kontiki.node.kubelet.server;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.api.model.PodListBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import kontiki.base.tracing.Span;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.facts.PodFactsReader;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.stats.KubeletTracer;
import kontiki.node.kubelet.stats.StatsHandler;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.component.auth.RequestUser;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;

/**
 * The kubelet's HTTPS API: logs, exec, port forwarding, pods, health and stats, for clients that
 * {@link KubeletAuthorizer} authorizes. Clients authenticate with a certificate from the API
 * servers' CA or with a bearer token. The health endpoints are open to every such certificate. Each
 * request runs on its own thread.
 */
public final class KubeletServer implements AutoCloseable {
  /** The first path segments that {@code enableDebuggingHandlers} switches. */
  private static final Set<String> DEBUGGING_ENDPOINTS =
      Set.of(
          "containerLogs",
          "logsearch",
          "podfacts",
          "exec",
          "attach",
          "portForward",
          "run",
          "runningpods",
          "logs",
          "checkpoint");

  private final KubeletSettings settings;
  private final PodWorkers pods;
  private final Routes routes;
  private final KubeletStreamingLimiter streamLimit = new KubeletStreamingLimiter();
  private final BackupTaskHandler backups = new BackupTaskHandler();
  private final TlsServer server;

  /** The authorizer and the handlers that the server delegates to. */
  public record Routes(
      KubeletAuthorizer access,
      ContainerLogsHandler logs,
      LogSearchHandler logSearch,
      StreamingHandler streams,
      StatsHandler stats,
      KubeletTracer tracer,
      DiagnosticsHandler diagnostics,
      DiskHandler disks,
      PodFactsReader facts) {}

  /** Starts listening, or throws an IOException that says why an address cannot be bound. */
  public KubeletServer(
      List<InetSocketAddress> addresses,
      TlsIdentity identity,
      KubeletSettings settings,
      PodWorkers pods,
      Routes routes)
      throws IOException {
    this.settings = settings;
    this.pods = pods;
    this.routes = routes;
    this.server =
        TlsServer.builder()
            .listen(addresses.toArray(InetSocketAddress[]::new))
            .identity(identity.restrictedTo(settings.server().tls()))
            .clientAuth(TlsServer.ClientAuth.OPTIONAL)
            .http(this::handle)
            .start();
  }

  public List<InetSocketAddress> addresses() {
    return server.addresses();
  }

  @Override
  public void close() {
    server.close();
  }

  private void handle(HttpExchange exchange) throws IOException, InterruptedException {
    String[] path = exchange.path().substring(1).split("/", -1);
    Span span = Span.NONE;
    try {
      KubeletAuthorizer access = routes.access();
      String authorization =
          settings.server().acceptsTokens() ? exchange.header("authorization").orElse("") : "";
      RequestUser caller = access.authenticate(exchange.peerCertificates(), authorization);
      if (path[0].equals("volumecopy")) {
        routes.disks().moves().send(exchange, path, caller);
        return;
      }
      boolean health = List.of("/healthz", "/livez", "/readyz").contains(exchange.path());
      if (!health || exchange.peerCertificates().isEmpty()) {
        access.authorize(caller, exchange.method(), path[0]);
      }
      if (health) {
        routes.stats().recordHealthCheck(path[0]);
        exchange.respond(200, "ok");
        return;
      }
      if (!settings.server().debuggingHandlers() && DEBUGGING_ENDPOINTS.contains(path[0])) {
        throw new KubeletHttpException(405, "Debug endpoints are disabled.");
      }
      span =
          routes
              .tracer()
              .start(exchange.method() + " /" + path[0], exchange.header("traceparent").orElse(""));
      switch (path[0]) {
        case "configz" -> configz(exchange);
        case "pods", "runningpods" -> pods(exchange);
        case "metrics" -> metrics(exchange);
        case "stats" -> stats(exchange);
        case "disks" -> routes.disks().disk(exchange, path);
        case "volumedisk" -> routes.disks().volumeDisk(exchange);
        case "diskusage" -> routes.disks().usage(exchange);
        case "deletedvolumes" -> routes.disks().deletedVolumes(exchange, path);
        case "containerLogs", "podfacts", "exec", "attach", "portForward" -> stream(exchange, path);
        case "statusz", "flagz" -> routes.diagnostics().page(exchange);
        case "checkpoint" -> routes.diagnostics().checkpoint(exchange, path);
        case "logs" -> routes.diagnostics().logs(exchange);
        case "backup" -> backups.handle(exchange);
        case "logsearch" -> routes.logSearch().handle(exchange);
        case "run" -> routes.streams().run(exchange, path);
        default -> throw notFound(exchange);
      }
    } catch (KubeletHttpException error) {
      span.markFailed();
      exchange.respond(error.status(), error.getMessage() + "\n");
    } catch (CriException failure) {
      span.markFailed();
      exchange.respond(
          500, "the request to the container runtime failed: " + failure.getMessage() + "\n");
    } finally {
      span.close();
    }
  }

  private void stream(HttpExchange exchange, String[] path)
      throws IOException, InterruptedException {
    String namespace = path.length > 1 ? path[1] : "";
    streamLimit.acquire(namespace);
    try {
      switch (path[0]) {
        case "containerLogs" -> routes.logs().logs(exchange, path);
        case "podfacts" -> podFacts(exchange, path);
        case "exec" -> routes.streams().exec(exchange, path);
        case "attach" -> routes.streams().attach(exchange, path);
        case "portForward" -> routes.streams().portForward(exchange, path);
        default -> throw notFound(exchange);
      }
    } finally {
      streamLimit.release(namespace);
    }
  }

  /** Handles {@code /podfacts/NAMESPACE/POD}. */
  private void podFacts(HttpExchange exchange, String[] path) throws InterruptedException {
    if (path.length != 3) {
      throw notFound(exchange);
    }
    Pod pod =
        pods.find(path[1], path[2])
            .orElseThrow(() -> new KubeletHttpException(409, "the node has not started the pod"));
    JsonObject facts =
        routes
            .facts()
            .read(pod, pods.runtimeState(pod.getMetadata().getUid()))
            .orElseThrow(() -> new KubeletHttpException(429, "too many requests: try again"));
    respondJson(exchange, kontiki.orchestrator.api.tree.Json.write(facts));
  }

  private void configz(HttpExchange exchange) {
    if (!exchange.path().equals("/configz")) {
      throw notFound(exchange);
    }
    respondJson(exchange, kontiki.orchestrator.api.tree.Json.write(settings.configz()));
  }

  private void pods(HttpExchange exchange) {
    if (!List.of("/pods", "/runningpods", "/runningpods/").contains(exchange.path())) {
      throw notFound(exchange);
    }
    PodList list = new PodListBuilder().withItems(pods.pods()).build();
    respondJson(exchange, Json.write(list));
  }

  private void stats(HttpExchange exchange) {
    byte[] json =
        switch (exchange.path()) {
          case "/stats/summary" -> routes.stats().summary(isTrue(exchange, "only_cpu_and_memory"));
          case "/stats/history" ->
              routes
                  .stats()
                  .history(exchange.query("namespace").orElse(""), isTrue(exchange, "only_node"));
          default -> throw notFound(exchange);
        };
    respondJson(exchange, json);
  }

  private static boolean isTrue(HttpExchange exchange, String parameter) {
    return exchange.query(parameter).map("true"::equals).orElse(false);
  }

  private void metrics(HttpExchange exchange) {
    String page = routes.stats().metrics(exchange.path()).orElseThrow(() -> notFound(exchange));
    exchange.respond(
        200,
        Headers.of("content-type", "text/plain; version=0.0.4; charset=utf-8"),
        page.getBytes(StandardCharsets.UTF_8));
  }

  static KubeletHttpException notFound(HttpExchange exchange) {
    return new KubeletHttpException(404, "404 page not found: " + exchange.path());
  }

  static void requirePost(HttpExchange exchange) {
    if (!exchange.method().equals("POST")) {
      throw new KubeletHttpException(405, "405: Method Not Allowed");
    }
  }

  static void respondJson(HttpExchange exchange, byte[] body) {
    exchange.respond(200, Headers.of("content-type", "application/json"), body);
  }
}
