package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.BackendTlsRules;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.objects.IgnoredRestrictions;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.IngressHostReader;
import kontiki.node.gateway.objects.IngressPlan;
import kontiki.node.gateway.objects.IngressProblem;
import kontiki.node.gateway.objects.NginxConfigMaps;
import kontiki.node.gateway.objects.NginxDifferences;
import kontiki.node.gateway.objects.UnsupportedAnnotations;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.node.gateway.route.PathMatcher;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.node.gateway.route.RouteTable;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;

/**
 * Finds what would change if the gateway replaced ingress-nginx, by running the gateway's
 * translation. Services and Secrets that cannot be read are assumed to exist.
 */
public final class IngressMigrationCheck {
  /** How an object would work, from best to worst. */
  public enum Verdict {
    /** It belongs to another controller. */
    SKIPPED,
    SAME,
    /** It could not be checked. */
    UNKNOWN,
    DIFFERS,
    BLOCKED
  }

  /** A warning of the gateway. With the verdict SAME, ingress-nginx has that problem too. */
  public record Finding(Verdict verdict, String message) {}

  private static final Pattern OTHER_CONTROLLER =
      Pattern.compile("traefik|haproxy|kong|contour|istio|cilium|apisix|^alb$|^gce");

  private final IngressClasses classes;
  private final IngressPlan plan;
  private final NginxDifferences nginx;
  private final boolean hasNginxIngress;
  private final Set<String> knownClasses;

  /** The origins of the routes that can take requests from a pattern. */
  private final Set<String> overriding;

  private final Set<String> usedClasses = new TreeSet<>();

  /** The namespaces whose restrictions would no longer cover the other Ingresses of a host. */
  private final Map<HostPattern, Set<String>> unserved = new HashMap<>();

  /** The Ingresses need distinct names. */
  public IngressMigrationCheck(
      List<Ingress> ingresses, RouteObjectSource source, String clusterDomain) {
    List<IngressClass> existing = list(source, IngressClass.class);
    knownClasses =
        existing.stream().map(one -> one.getMetadata().getName()).collect(Collectors.toSet());
    classes = IngressClasses.afterMigration(existing, ingresses, list(source, ConfigMap.class));
    List<Ingress> served = IngressHostReader.served(ingresses, classes);
    nginx = new NginxDifferences(served, classes);
    hasNginxIngress = served.stream().anyMatch(classes::isNginx);
    HostnameNamespaceOwners owners =
        HostnameNamespaceOwners.of(IngressHostReader.claims(served, classes));
    Function<String, Optional<Service>> services =
        key ->
            source.get(Service.class, key).orElseGet(() -> List.of(assumedService(key))).stream()
                .findFirst();
    plan =
        IngressPlan.of(
            ingresses,
            new IngressPlan.Context(
                classes,
                owners,
                new BackendResolver(
                    services,
                    BackendResolver.indexSlices(list(source, EndpointSlice.class)),
                    BackendTlsRules.NONE,
                    new ClusterInternalDestinations(
                        clusterDomain, ClusterInternalDestinations.CLOSED.guard())),
                source::authSecret));
    overriding =
        plan.routes().stream()
            .filter(RouteTable.of(plan.routes())::overridesPattern)
            .map(RouteEntry::origin)
            .collect(Collectors.toSet());
    for (Ingress ingress : served) {
      IngressClasses.className(ingress).ifPresent(usedClasses::add);
      String namespace = ingress.getMetadata().getNamespace();
      boolean isBlocked =
          problems(ingress).stream().anyMatch(one -> one.reason() == IngressProblem.Reason.BLOCKED);
      hosts(ingress)
          .filter(
              host -> host.equals(HostPattern.EVERY) ? isBlocked : !owners.allows(host, namespace))
          .forEach(host -> unserved.computeIfAbsent(host, _ -> new TreeSet<>()).add(namespace));
    }
  }

  private static <T extends HasMetadata> List<T> list(RouteObjectSource source, Class<T> type) {
    return source.list(ResourceRef.of(type), type, "").orElse(List.of());
  }

  /** Its ports are unknown, and it is not shared with other namespaces. */
  private static Service assumedService(String key) {
    return new ServiceBuilder()
        .withNewMetadata()
        .withNamespace(Store.namespaceOf(key))
        .withName(Store.nameOf(key))
        .endMetadata()
        .withNewSpec()
        .endSpec()
        .build();
  }

  /** Returns whether the global settings of ingress-nginx apply to any of the Ingresses. */
  public boolean hasNginxIngress() {
    return hasNginxIngress;
  }

  /** Returns the findings for one of the Ingresses, the worst first. */
  public List<Finding> findings(Ingress ingress) {
    if (!classes.serves(ingress)) {
      return List.of(new Finding(Verdict.SKIPPED, "Its class belongs to another controller"));
    }
    Stream<Finding> ofGateway =
        problems(ingress).stream()
            .flatMap(problem ->
                verdict(problem.reason()).map(one -> new Finding(one, problem.message())).stream());
    return Stream.concat(ofGateway, differencesWithoutEvents(ingress).stream())
        .sorted(Comparator.comparing(Finding::verdict).reversed())
        .toList();
  }

  private List<IngressProblem> problems(Ingress ingress) {
    return plan.problems().getOrDefault(Store.key(ingress), List.of());
  }

  private static Stream<HostPattern> hosts(Ingress ingress) {
    return ingress.getSpec().getRules().stream()
        .map(rule -> IngressHostReader.host(rule.getHost()))
        .distinct();
  }

  private List<Finding> differencesWithoutEvents(Ingress ingress) {
    List<Finding> findings = new ArrayList<>();
    String name = IngressClasses.className(ingress).orElse("");
    if (!isForNginxOrGateway(ingress, name)) {
      findings.add(
          new Finding(
              Verdict.UNKNOWN,
              "It may be written for a controller other than ingress-nginx, whose own configuration"
                  + " this check does not read. If its IngressClass is in a file, add that with"
                  + " -f"));
    }
    if (usedClasses.size() > 1 && classes.isNginx(ingress)) {
      findings.add(
          new Finding(
              Verdict.DIFFERS,
              "The classes %s would share one address, even if one of them is internal"
                  .formatted(String.join(", ", usedClasses))));
    }
    if (overriding.contains("Ingress " + Store.key(ingress))) {
      findings.add(
          new Finding(
              Verdict.DIFFERS,
              "A restricted path may get requests that ingress-nginx gives to a longer regular"
                  + " expression. The restrictions of both rules apply to them"));
    }
    if (classes.isNginx(ingress) && snippetCoversPrefix("Ingress " + Store.key(ingress))) {
      findings.add(
          new Finding(
              Verdict.DIFFERS,
              "A location of its server-snippet matches a prefix of this host. ingress-nginx"
                  + " exempts requests for exactly that path, and the gateway does not"));
    }
    nginx.of(ingress).forEach(message -> findings.add(new Finding(Verdict.DIFFERS, message)));
    List<String> ignored = classes.ignoredAnnotations(ingress);
    if (!ignored.isEmpty()) {
      findings.add(
          new Finding(
              Verdict.DIFFERS,
              IgnoredRestrictions.ANNOTATION + " turns off " + String.join(", ", ignored)));
    }
    String namespace = ingress.getMetadata().getNamespace();
    hosts(ingress)
        .forEach(host ->
            unserved.getOrDefault(host, Set.of()).stream()
                .filter(other -> !other.equals(namespace))
                .findFirst()
                .ifPresent(other ->
                    findings.add(
                        new Finding(
                            Verdict.DIFFERS,
                            "An Ingress of the namespace %s is not served on the host %s, so its restrictions do not apply to the requests that this one gets"
                                .formatted(other, host)))));
    return findings;
  }

  /** Only the locations of a server-snippet are matchers of the kind PATTERN. */
  private boolean snippetCoversPrefix(String origin) {
    return plan.routes().stream()
        .filter(route ->
            route.origin().equals(origin)
                && route.condition().path().kind() == PathMatcher.Kind.PATTERN)
        .anyMatch(location ->
            plan.routes().stream()
                .filter(route -> route.host().equals(location.host()))
                .map(route -> route.condition().path())
                .filter(path -> path.kind() == PathMatcher.Kind.PREFIX && !path.text().isEmpty())
                .flatMap(path -> Stream.of(path.text(), path.text() + "/"))
                .anyMatch(location.condition().path().expression().orElseThrow()::matches));
  }

  /** Without its IngressClass, only names show which controller an Ingress is written for. */
  private boolean isForNginxOrGateway(Ingress ingress, String className) {
    if (OTHER_CONTROLLER.matcher(className).find()) {
      return knownClasses.contains(className) && classes.isNginx(ingress);
    }
    Set<String> keys =
        Objects.requireNonNullElse(ingress.getMetadata().getAnnotations(), Map.<String, String>of())
            .keySet();
    if (keys.stream().anyMatch(UnsupportedAnnotations::isForeign)) {
      return classes.isNginx(ingress)
          && (knownClasses.contains(className)
              || (className.contains("nginx")
                  && keys.stream().noneMatch(key -> key.startsWith("nginx.org/"))));
    }
    return knownClasses.contains(className)
        || className.matches("|kontiki|.*nginx.*")
        || keys.stream().anyMatch(key -> key.startsWith("nginx.ingress.kubernetes.io/"));
  }

  private static Optional<Verdict> verdict(IngressProblem.Reason reason) {
    return switch (reason) {
      case BLOCKED -> Optional.of(Verdict.BLOCKED);
      case ANNOTATION_IGNORED, USERS_IGNORED, BACKEND_NOT_ALLOWED, HOST_CONFLICT ->
          Optional.of(Verdict.DIFFERS);
      case ANNOTATION_UNUSED, CANARY_UNUSED, PATH_CONFLICT -> Optional.of(Verdict.SAME);
      case BACKEND_UNAVAILABLE, CLASS_NOT_SERVED, INVALID_CERTIFICATE -> Optional.empty();
    };
  }

  /** Returns a finding if this is the ConfigMap of ingress-nginx, and it has settings. */
  public static Optional<Finding> globalSettings(ConfigMap map) {
    TreeSet<String> keys =
        new TreeSet<>(Objects.requireNonNullElse(map.getData(), Map.<String, String>of()).keySet());
    // These only decide which annotations ingress-nginx accepts.
    keys.removeAll(List.of("allow-snippet-annotations", "annotations-risk-level"));
    return keys.isEmpty() || !NginxConfigMaps.isOfNginx(map)
        ? Optional.empty()
        : Optional.of(
            new Finding(
                Verdict.DIFFERS,
                "The gateway does not apply these global settings. Put those that you need, above"
                    + " all access restrictions, on the IngressClass as annotations: "
                    + String.join(", ", keys)));
  }
}
