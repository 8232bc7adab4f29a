package kontiki.integration.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.HTTPIngressPath;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBackend;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.IngressClasses;

/** Generated Ingresses, oldest first, and requests for them. */
record IngressScenario(List<Ingress> ingresses, List<ProxyClient.Request> requests) {
  static final String NGINX = "nginx.ingress.kubernetes.io/";
  static final String TRAEFIK = "traefik.ingress.kubernetes.io/";
  static final List<String> NAMESPACES = List.of("one", "two");

  /** The Services of each namespace that have a pod. The Service {@code down} has none. */
  static final List<String> SERVICES =
      List.of("red", "green", "blue", "white", "black", "grey", "canary", "second", EchoPod.AUTH);

  static final String USERS = "ann:{PLAIN}secret\n";

  /** Returns the Ingresses that are not of a third controller's class. */
  List<Ingress> served() {
    return ingresses.stream()
        .filter(ingress -> !IngressClasses.className(ingress).orElseThrow().equals("other"))
        .toList();
  }

  Stream<HTTPIngressPath> paths() {
    return served().stream().flatMap(ingress -> paths(ingress).stream());
  }

  /** A generated Ingress has at most one rule. */
  static List<HTTPIngressPath> paths(Ingress ingress) {
    return ingress.getSpec().getRules().stream()
        .flatMap(rule -> rule.getHttp().getPaths().stream())
        .toList();
  }

  /** Returns the host of the rule, or as in nginx {@code _} if there is none. */
  static String host(Ingress ingress) {
    return ingress.getSpec().getRules().stream()
        .map(rule -> Objects.requireNonNullElse(rule.getHost(), "_"))
        .findFirst()
        .orElse("_");
  }

  static Optional<String> annotation(Ingress ingress, String name) {
    return Optional.ofNullable(ingress.getMetadata().getAnnotations().get(NGINX + name));
  }

  boolean hasRateLimit() {
    return served().stream().anyMatch(ingress -> annotation(ingress, "limit-rpm").isPresent());
  }

  String describe() {
    StringBuilder text = new StringBuilder();
    for (Ingress ingress : served()) {
      text.append("  %s %s".formatted(ingress.getMetadata().getNamespace(), host(ingress)));
      for (HTTPIngressPath path : paths(ingress)) {
        text.append(
            " [%s %s %s]"
                .formatted(
                    path.getPathType(), path.getPath(), path.getBackend().getService().getName()));
      }
      IngressBackend fallback = ingress.getSpec().getDefaultBackend();
      text.append(fallback == null ? "" : " default " + fallback.getService().getName())
          .append(
              ingress.getSpec().getTls().isEmpty()
                  ? " "
                  : " tls " + ingress.getSpec().getTls().getFirst().getHosts())
          .append(ingress.getMetadata().getAnnotations())
          .append('\n');
    }
    return text.toString().replace(NGINX, "").replace(TRAEFIK, "");
  }
}
