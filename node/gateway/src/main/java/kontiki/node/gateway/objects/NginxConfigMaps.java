package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * Finds the restrictions that the ConfigMap of ingress-nginx puts on all Ingresses of a class, and
 * that the gateway would not apply.
 *
 * @param inNamespace returns the ConfigMaps of a namespace, or empty if they cannot be read
 */
public record NginxConfigMaps(Function<String, Optional<List<ConfigMap>>> inNamespace) {
  private static final String NAME = "app.kubernetes.io/name";
  private static final String INSTANCE = "app.kubernetes.io/instance";
  private static final String RELEASE_NAMESPACE = "meta.helm.sh/release-namespace";
  private static final List<String> CHARTS = List.of("ingress-nginx", "rke2-ingress-nginx");

  /** Selects the ConfigMaps of ingress-nginx. The API server lets the gateway list no others. */
  public static final ListOptions SELECTOR =
      ListOptions.labels("%s in (%s)".formatted(NAME, String.join(",", CHARTS)));

  /** Restrictions, and the annotations of a class that can take their place. */
  private static final Map<String, List<String>> REPLACEABLE =
      Map.of(
          "whitelist-source-range", List.of("whitelist-source-range", "allowlist-source-range"),
          "allowlist-source-range", List.of("allowlist-source-range", "whitelist-source-range"),
          "denylist-source-range", List.of("denylist-source-range"),
          "force-ssl-redirect", List.of("force-ssl-redirect"),
          "global-auth-url", List.of("auth-url"),
          "global-auth-method", List.of("auth-method"),
          "global-auth-response-headers", List.of("auth-response-headers"),
          "global-auth-snippet", List.of("auth-snippet"));

  /** Without these, allow lists would see a load balancer's address in place of the client's. */
  private static final Set<String> CLIENT_ADDRESS =
      Set.of("use-proxy-protocol", "use-forwarded-headers", "enable-real-ip");

  private static final Set<String> UNSUPPORTED =
      Set.of(
          """
          bind-address block-cidrs block-referers block-user-agents enable-modsecurity
          enable-owasp-modsecurity-crs http-snippet location-snippet main-snippet
          modsecurity-snippet proxy-set-headers server-snippet ssl-reject-handshake
          """
              .split("\\s+"));

  /** Returns an instance that reads a snapshot of the ConfigMaps of all namespaces. */
  public static NginxConfigMaps of(Collection<ConfigMap> all) {
    return new NginxConfigMaps(namespace ->
        Optional.of(
            all.stream()
                .filter(one -> namespace.equals(one.getMetadata().getNamespace()))
                .toList()));
  }

  /** Returns whether a ConfigMap has the label of ingress-nginx. */
  public static boolean isOfNginx(ConfigMap map) {
    return CHARTS.contains(LabelSelectors.labels(map).getOrDefault(NAME, ""));
  }

  /**
   * Returns why a class must not be served. Any tenant can label a ConfigMap, so only the namespace
   * that the class names, or those of the standard installations, are read.
   */
  List<String> refusals(IngressClass one) {
    String release = IgnoredRestrictions.allAnnotations(one).get(RELEASE_NAMESPACE);
    List<String> namespaces =
        release == null ? List.of("ingress-nginx", "kube-system") : List.of(release);
    List<Optional<List<ConfigMap>>> lists = namespaces.stream().map(inNamespace).toList();
    List<ConfigMap> maps =
        lists.stream()
            .flatMap(list -> list.orElse(List.of()).stream())
            .filter(map -> isOfNginx(map) && isOfSameRelease(map, one))
            .toList();
    if (maps.isEmpty()
        && lists.stream().allMatch(Optional::isPresent)
        && !IgnoredRestrictions.names(one).contains(IgnoredRestrictions.MISSING_CONFIG_MAP)) {
      return List.of(
          "the ConfigMap of ingress-nginx is not in the namespace %s, so its global restrictions are unknown. Name its namespace in the class's annotation %s. If it is gone, put its restrictions on the class, and list %s in the class's annotation %s"
              .formatted(
                  String.join(" or ", namespaces),
                  RELEASE_NAMESPACE,
                  IgnoredRestrictions.MISSING_CONFIG_MAP,
                  IgnoredRestrictions.ANNOTATION));
    }
    return maps.stream().flatMap(map -> refusal(map, one).stream()).distinct().sorted().toList();
  }

  private static boolean isOfSameRelease(ConfigMap map, IngressClass one) {
    String instance = LabelSelectors.labels(one).get(INSTANCE);
    return instance == null
        || instance.equals(LabelSelectors.labels(map).getOrDefault(INSTANCE, instance));
  }

  /** The message has no values, which may hold credentials. */
  private static Optional<String> refusal(ConfigMap map, IngressClass one) {
    Map<String, String> annotations = IgnoredRestrictions.remainingAnnotations(one);
    Map<String, String> settings =
        new TreeMap<>(Objects.requireNonNullElse(map.getData(), Map.of()));
    settings.keySet().removeAll(IgnoredRestrictions.names(one));
    List<String> missing = new ArrayList<>();
    settings.forEach((key, value) -> {
      List<String> replacements = REPLACEABLE.getOrDefault(key, List.of());
      if (restricts(key, Objects.requireNonNullElse(value, ""))
          && replacements.stream()
              .noneMatch(name -> annotations.containsKey(NginxAnnotationReader.PREFIX + name))) {
        missing.add(
            CLIENT_ADDRESS.contains(key)
                ? key + " (see the gateway's flag --trusted-proxy)"
                : replacements.isEmpty()
                    ? key
                    : "%s (annotate the class with %s%s)"
                        .formatted(key, NginxAnnotationReader.PREFIX, replacements.getFirst()));
      }
    });
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the ConfigMap %s has restrictions that the gateway does not read. Replace each, or list it in the class's annotation %s: %s"
                .formatted(
                    Store.key(map), IgnoredRestrictions.ANNOTATION, String.join(", ", missing)));
  }

  private static boolean restricts(String key, String value) {
    if (key.equals("no-auth-locations")) {
      return !value.contains(IngressPath.ACME_CHALLENGE);
    }
    return (REPLACEABLE.containsKey(key)
            || CLIENT_ADDRESS.contains(key)
            || UNSUPPORTED.contains(key))
        && !Set.of("", "false", "f", "0").contains(value.strip().toLowerCase(Locale.ROOT));
  }
}
