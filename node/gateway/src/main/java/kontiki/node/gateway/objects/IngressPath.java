package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.IngressHostReader.orEmpty;

import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackend;
import io.fabric8.kubernetes.api.model.networking.v1.IngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.IngressServiceBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.node.gateway.objects.IngressProblem.Reason;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.RouteBackend;
import kontiki.orchestrator.client.Store;

/** A path of a rule, or with an empty {@code path} a default backend. */
record IngressPath(HostPattern host, String path, String type, IngressBackend backend) {
  static final String ACME_CHALLENGE = "/.well-known/acme-challenge";

  /** Returns the paths of an Ingress, and then its default backend for each of its hosts. */
  static List<IngressPath> of(Ingress ingress) {
    List<IngressPath> all = new ArrayList<>();
    for (IngressRule rule : orEmpty(ingress.getSpec().getRules())) {
      HostPattern host = IngressHostReader.host(rule.getHost());
      for (HTTPIngressPath path :
          rule.getHttp() == null
              ? List.<HTTPIngressPath>of()
              : orEmpty(rule.getHttp().getPaths())) {
        String text = path.getPath() == null || path.getPath().isEmpty() ? "/" : path.getPath();
        all.add(
            new IngressPath(
                host, text, Objects.requireNonNullElse(path.getPathType(), ""), path.getBackend()));
      }
    }
    IngressBackend defaultBackend = ingress.getSpec().getDefaultBackend();
    if (defaultBackend != null) {
      hosts(ingress).forEach(host -> all.add(new IngressPath(host, "", "", defaultBackend)));
    }
    return all;
  }

  /** Without rules, a default backend is for all hosts. */
  static List<HostPattern> hosts(Ingress ingress) {
    return isCatchAll(ingress)
        ? List.of(HostPattern.EVERY)
        : orEmpty(ingress.getSpec().getRules()).stream()
            .map(rule -> IngressHostReader.host(rule.getHost()))
            .distinct()
            .toList();
  }

  /** Returns whether an Ingress has a default backend and no rules. */
  static boolean isCatchAll(Ingress ingress) {
    return orEmpty(ingress.getSpec().getRules()).isEmpty()
        && ingress.getSpec().getDefaultBackend() != null;
  }

  boolean isDefaultBackend() {
    return path.isEmpty();
  }

  /** Returns the name or the number of the Service's port, or empty for another backend. */
  Optional<String> port() {
    return Optional.ofNullable(backend)
        .map(IngressBackend::getService)
        .map(IngressServiceBackend::getPort)
        .map(port ->
            port.getName() == null || port.getName().isEmpty()
                ? String.valueOf(port.getNumber())
                : port.getName());
  }

  /** Returns the backend, and reports if it cannot be used. */
  RouteBackend resolve(String ingress, BackendResolver backends, IngressProblemCollector problems) {
    Objects.requireNonNull(backend, "a path has no backend");
    if (port().isEmpty()) {
      problems.add(
          Reason.BACKEND_NOT_ALLOWED,
          "A resource backend gets no requests: only Services are supported");
      return RouteBackend.unavailable(
          ingress, "the backend of this route is not a service; only services are supported");
    }
    String service = backend.getService().getName();
    RouteBackend resolved = backends.resolve(Store.namespaceOf(ingress), service, port().get());
    if (BackendResolver.isMisconfigured(resolved)) {
      problems.add(
          BackendResolver.reason(resolved),
          "Requests for the Service %s fail: %s".formatted(service, resolved.unavailableReason()));
    }
    return resolved;
  }

  /** A CA cannot sign in, so ingress-nginx exempts such a rule from authentication. */
  boolean isAcmeChallenge() {
    return (path + "/").startsWith(ACME_CHALLENGE + "/") && !path.contains("|");
  }

  boolean isExact() {
    return type.equals("Exact");
  }

  boolean isLiteral() {
    return isExact() || type.equals("Prefix");
  }

  String describe() {
    return path.isEmpty() ? "default backend" : "path " + path;
  }
}
