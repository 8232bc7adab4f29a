package kontiki.orchestrator.apiserver.logs;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.QueryParameters;
import kontiki.orchestrator.apiserver.http.RequestDispatcher;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.logs.LogQuery;
import kontiki.orchestrator.logs.LogScope;
import kontiki.orchestrator.logs.LogWireFormat;
import kontiki.orchestrator.logs.NodeLogRequest;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.ResponseBody;

/** Serves log search (GET) and purge (DELETE), in one namespace or in all. Thread-safe. */
public final class LogSearchRoute implements RequestDispatcher.PathRoute {
  private static final int MAX_NODES = 1000;

  /** Asks for the size of what a purge would delete. */
  private static final String SIZE_ONLY = "sizeOnly";

  private final ResourceRegistry registry;
  private final KubeletConnector kubelets;
  private final LogScopeAuthorizer scopes;
  private final InstantSource clock;
  private final LogSearchLimiter limiter = new LogSearchLimiter();

  /**
   * @param kubelets must use HTTP/1.1: on a shared HTTP/2 connection, the unread response of one
   *     search would take megabytes and stall other users' streams
   */
  public LogSearchRoute(
      ResourceRegistry registry,
      Authorizer authorizer,
      KubeletConnector kubelets,
      InstantSource clock) {
    this.registry = registry;
    this.kubelets = kubelets;
    this.scopes = new LogScopeAuthorizer(registry, authorizer);
    this.clock = clock;
  }

  @Override
  public boolean serve(ApiRequest request) throws IOException, InterruptedException {
    if (!request.info().isLogSearch()) {
      return false;
    }
    boolean purge = request.method().equals("DELETE");
    if (!purge && !request.method().equals("GET")) {
      throw ApiErrors.methodNotAllowed();
    }
    boolean sizeOnly = request.query().has(SIZE_ONLY);
    if (sizeOnly && (purge || !request.query().get(SIZE_ONLY).equals("true"))) {
      throw ApiErrors.badRequest(SIZE_ONLY + " must be true, and needs the method GET");
    }
    limiter.acquire(request.user(), registry.cache("nodes").size());
    try {
      LogScope scope = scopes.authorize(request);
      NodeLogRequest nodeRequest =
          new NodeLogRequest(
              LogSearchLimiter.key(request.user()),
              scope,
              parse(request.query(), purge || sizeOnly));
      Set<String> selected = Set.copyOf(request.query().all("node"));
      checkNodes(selected);
      KubeletLogClient client =
          new KubeletLogClient(kubelets.client(), kubelets::address, request.id());
      if (purge || sizeOnly) {
        List<String> nodes = List.copyOf(nodes(selected).keySet());
        request.respond(
            200,
            "application/json",
            Json.write(new LogPurge(client, nodeRequest, sizeOnly).run(nodes)));
      } else {
        search(
            request,
            nodeRequest,
            new LogSearch.Cluster(
                client, () -> nodes(selected), () -> scopes.stillAllows(request, scope)));
      }
    } finally {
      limiter.release(request.user());
    }
    return true;
  }

  private void search(ApiRequest request, NodeLogRequest nodeRequest, LogSearch.Cluster cluster)
      throws IOException, InterruptedException {
    AtomicBoolean disconnected = new AtomicBoolean();
    request.exchange().onClose(() -> disconnected.set(true));
    Instant now = clock.instant();
    ResponseBody body =
        request.stream(
            200,
            Headers.of(
                "content-type", LogWireFormat.CONTENT_TYPE, "x-content-type-options", "nosniff"));
    new LogSearch(nodeRequest, cluster, LogSearch.Timeouts.DEFAULT, body, now)
        .run(disconnected::get);
  }

  /** Resolves {@code sinceSeconds} here, so that all nodes use the same time. */
  private LogQuery parse(QueryParameters given, boolean wholeLogs) {
    Map<String, List<String>> parameters = new HashMap<>();
    given.keys().forEach(key -> parameters.put(key, given.all(key)));
    parameters.keySet().removeAll(Set.of("node", "sinceSeconds", SIZE_ONLY));
    Long seconds = given.number("sinceSeconds");
    if (seconds != null) {
      if (seconds < 1 || given.has("sinceTime")) {
        throw ApiErrors.badRequest("sinceSeconds must be positive, and excludes sinceTime");
      }
      Instant now = clock.instant();
      Instant since = now.minusSeconds(Math.min(seconds, now.getEpochSecond()));
      parameters.put("sinceTime", List.of(since.toString()));
    }
    try {
      LogQuery query = LogQuery.parse(parameters);
      if (wholeLogs) {
        query.requireWholeLogs();
      }
      return query;
    } catch (IllegalArgumentException invalid) {
      throw ApiErrors.badRequest(String.valueOf(invalid.getMessage()));
    }
  }

  private void checkNodes(Set<String> selected) {
    if ((selected.isEmpty() ? registry.cache("nodes").size() : selected.size()) > MAX_NODES) {
      throw ApiErrors.badRequest(
          "a log search can cover at most " + MAX_NODES + " nodes: select some by name");
    }
    for (String name : selected) {
      if (registry.resource("nodes").cached("", name) == null) {
        throw ApiErrors.badRequest("node \"" + name + "\" does not exist");
      }
    }
  }

  private Map<String, Boolean> nodes(Set<String> selected) {
    Map<String, Boolean> nodes = new TreeMap<>();
    for (CachedObject node : registry.cache("nodes").all()) {
      if (nodes.size() < MAX_NODES && (selected.isEmpty() || selected.contains(node.name()))) {
        nodes.put(node.name(), isReady(node.tree()));
      }
    }
    return nodes;
  }

  private static boolean isReady(JsonObject node) {
    return node.ensureObject("status").objects("conditions").stream()
        .noneMatch(
            one -> "Ready".equals(one.string("type")) && !"True".equals(one.string("status")));
  }
}
