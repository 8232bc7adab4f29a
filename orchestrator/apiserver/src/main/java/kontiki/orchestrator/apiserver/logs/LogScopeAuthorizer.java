package kontiki.orchestrator.apiserver.logs;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.audit.AuditContext;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.RequestInfo;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.logs.LogScope;

/** Decides in which namespaces a request may read or purge logs, or search events. Thread-safe. */
record LogScopeAuthorizer(ResourceRegistry registry, Authorizer authorizer) {
  private static final int MAX_AUDITED_NAMESPACES = 100;

  /** Returns the request's scope, and records it in the audit log. */
  LogScope authorize(ApiRequest request) throws InterruptedException {
    String namespace = request.info().namespace();
    LogScope scope = namespace.isEmpty() ? allowedNamespaces(request) : one(request, namespace);
    boolean allowed = scope.all() || !scope.uids().isEmpty();
    AuditContext.annotate("authorization.k8s.io/decision", allowed ? "allow" : "forbid");
    if (!allowed) {
      throw ApiErrors.forbidden(
          "",
          request.info().resource(),
          request.info().name(),
          attributes(request, "").forbiddenMessage());
    }
    Stream<String> names = scope.uids().keySet().stream().sorted().limit(MAX_AUDITED_NAMESPACES);
    AuditContext.annotate(
        "logsearch.kontiki.io/namespaces",
        scope.all() ? "*" : names.collect(Collectors.joining(",")));
    return scope;
  }

  /** Whether the caller still has the rights that gave it {@code scope}. */
  boolean stillAllows(ApiRequest request, LogScope scope) {
    return scope.all()
        ? allows(request, "")
            && namespaces().cache().all().stream().allMatch(one -> allows(request, one.name()))
        : scope.uids().keySet().stream().allMatch(name -> allows(request, name));
  }

  /** The handler chain has authorized this namespace. A deleted one needs cluster-wide rights. */
  private LogScope one(ApiRequest request, String name) throws InterruptedException {
    for (CachedObject namespace : currentNamespaces()) {
      if (namespace.name().equals(name)) {
        return LogScope.of(Map.of(name, uid(namespace)));
      }
    }
    if (!allows(request, "")) {
      throw ApiErrors.notFound("", "namespaces", name);
    }
    return LogScope.of(Map.of(name, LogScope.ANY_UID));
  }

  /** Asks about each namespace, because a webhook can deny one to a cluster-wide reader. */
  private LogScope allowedNamespaces(ApiRequest request) throws InterruptedException {
    boolean clusterWide = allows(request, "");
    if (!clusterWide && request.user().name().equals(ApiUserInfo.ANONYMOUS)) {
      return LogScope.of(Map.of());
    }
    List<CachedObject> all = currentNamespaces();
    Map<String, String> uids = new HashMap<>();
    for (CachedObject namespace : all) {
      if (allows(request, namespace.name())) {
        uids.put(namespace.name(), uid(namespace));
      }
    }
    return clusterWide && uids.size() == all.size() ? LogScope.ALL : LogScope.of(uids);
  }

  /** A consistent read: a stale cache could return the UID of an earlier namespace. */
  private List<CachedObject> currentNamespaces() throws InterruptedException {
    return registry.reader().latest(namespaces(), "").objects();
  }

  private StoredResource namespaces() {
    return registry.resource("namespaces");
  }

  private static String uid(CachedObject namespace) {
    return namespace.tree().stringOrEmpty("metadata", "uid");
  }

  private boolean allows(ApiRequest request, String namespace) {
    return authorizer.allows(attributes(request, namespace));
  }

  private static AuthorizationAttributes attributes(ApiRequest request, String namespace) {
    RequestInfo info = request.info();
    return new AuthorizationAttributes(
        request.user(),
        info.verb(),
        true,
        "",
        "v1",
        info.resource(),
        info.subresource(),
        namespace,
        info.name(),
        info.path());
  }
}
