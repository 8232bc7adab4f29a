package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.BackendTlsRules;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.IngressHostReader;
import kontiki.node.gateway.objects.IngressPlan;
import kontiki.node.gateway.objects.IngressProblem;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.orchestrator.client.LabelSelectors;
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

  private final IngressClasses classes;
  private final IngressPlan plan;

  /** The Ingresses need distinct names. */
  public IngressMigrationCheck(
      List<Ingress> ingresses, RouteObjectSource source, String clusterDomain) {
    classes = IngressClasses.afterMigration(list(source, IngressClass.class), ingresses);
    Function<String, Optional<Service>> services =
        key ->
            source.get(Service.class, key).orElseGet(() -> List.of(assumedService(key))).stream()
                .findFirst();
    plan =
        IngressPlan.of(
            ingresses,
            new IngressPlan.Context(
                classes,
                HostnameNamespaceOwners.of(
                    IngressHostReader.claims(
                        IngressHostReader.served(ingresses, classes), classes)),
                new BackendResolver(
                    services,
                    BackendResolver.indexSlices(list(source, EndpointSlice.class)),
                    BackendTlsRules.NONE,
                    new ClusterInternalDestinations(
                        clusterDomain, ClusterInternalDestinations.CLOSED.guard())),
                source::authSecret));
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

  /** Returns the findings for one of the Ingresses, the worst first. */
  public List<Finding> findings(Ingress ingress) {
    if (!classes.serves(ingress)) {
      return List.of(new Finding(Verdict.SKIPPED, "Its class belongs to another controller"));
    }
    return plan.problems().getOrDefault(Store.key(ingress), List.of()).stream()
        .flatMap(problem ->
            verdict(problem.reason()).map(one -> new Finding(one, problem.message())).stream())
        .sorted(Comparator.comparing(Finding::verdict).reversed())
        .toList();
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
    Map<String, String> labels = LabelSelectors.labels(map);
    TreeSet<String> keys =
        new TreeSet<>(Objects.requireNonNullElse(map.getData(), Map.<String, String>of()).keySet());
    // These only decide which annotations ingress-nginx accepts.
    keys.removeAll(List.of("allow-snippet-annotations", "annotations-risk-level"));
    return keys.isEmpty()
            || !labels.getOrDefault("app.kubernetes.io/name", "").endsWith("ingress-nginx")
        ? Optional.empty()
        : Optional.of(
            new Finding(
                Verdict.DIFFERS,
                "The gateway does not read these global settings. Put those that you need, above"
                    + " all access restrictions, on the IngressClass as annotations: "
                    + String.join(", ", keys)));
  }
}
