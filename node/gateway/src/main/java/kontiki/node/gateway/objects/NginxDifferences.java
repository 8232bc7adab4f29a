package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.NginxAnnotationReader.PREFIX;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.CanaryIngress.Slot;
import kontiki.node.gateway.route.HostPattern;
import kontiki.orchestrator.client.Store;

/**
 * Finds where the gateway applies annotations as they are written, but ingress-nginx does not.
 * Above all, ingress-nginx attaches canaries and affinity to a Service, not to a path. Immutable.
 */
public final class NginxDifferences {
  private record Source(
      String key, boolean isCanary, boolean isCatchAll, Map<String, String> annotations) {
    String get(String name) {
      return annotations.getOrDefault(PREFIX + name, "");
    }

    boolean has(String... names) {
      return Stream.of(names).anyMatch(name -> !get(name).isEmpty());
    }

    Map<String, String> affinity() {
      Map<String, String> settings = new TreeMap<>(annotations);
      settings
          .keySet()
          .removeIf(key -> !has("affinity") || !key.matches(".*/(affinity|session-cookie-.*)"));
      return settings;
    }
  }

  /** A path or default backend of an Ingress. */
  private record Use(Source source, IngressPath entry) {
    String service() {
      return NginxLocations.service(Store.namespaceOf(source.key), entry);
    }

    Slot slot() {
      return Slot.of(entry);
    }
  }

  private final Map<String, List<Use>> byIngress = new HashMap<>();
  private final Map<String, List<Use>> byService = new HashMap<>();
  private final Map<Slot, List<Use>> bySlot = new HashMap<>();

  /** Takes the served Ingresses, oldest first. */
  public NginxDifferences(List<Ingress> served, IngressClasses classes) {
    for (Ingress ingress : served.stream().filter(classes::isNginx).toList()) {
      Map<String, String> annotations = classes.annotations(ingress);
      boolean isCanary =
          NginxAnnotationReader.isTrue(annotations.getOrDefault(PREFIX + "canary", ""));
      Source source =
          new Source(Store.key(ingress), isCanary, IngressPath.isCatchAll(ingress), annotations);
      for (IngressPath entry : IngressPath.of(ingress)) {
        Use use = new Use(source, entry);
        byIngress.computeIfAbsent(source.key, _ -> new ArrayList<>()).add(use);
        byService.computeIfAbsent(use.service(), _ -> new ArrayList<>()).add(use);
        bySlot.computeIfAbsent(use.slot(), _ -> new ArrayList<>()).add(use);
      }
    }
  }

  /** Returns a sentence for each difference. */
  public List<String> of(Ingress ingress) {
    return byIngress.getOrDefault(Store.key(ingress), List.of()).stream()
        .flatMap(use ->
            use.source.isCanary
                ? ofCanary(use).stream()
                : Stream.concat(ofAffinity(use).stream(), ofAnnotations(use.source).stream()))
        .distinct()
        .toList();
  }

  private static List<String> ofAnnotations(Source source) {
    List<String> found = new ArrayList<>();
    boolean redirects = source.has("permanent-redirect", "temporal-redirect");
    if (source.isCatchAll
        && (redirects
            || source.has("server-snippet")
            || NginxAnnotationReader.isTrue(source.get("force-ssl-redirect")))) {
      found.add(
          "The gateway applies the redirects and the server-snippet of an Ingress without rules."
              + " ingress-nginx ignores them");
    }
    if (source.has("auth-type") && source.has("auth-signin")) {
      found.add(
          "A client without the password gets 401. ingress-nginx redirects it to auth-signin");
    }
    if (source.has("limit-rps", "limit-rpm", "limit-connections")
        && (redirects || IngressAnnotationSettings.isUrl(source.get("rewrite-target")))) {
      found.add("The rate limit applies to the redirects too. In ingress-nginx it does not");
    }
    return found;
  }

  private Optional<String> ofAffinity(Use use) {
    Map<String, String> own = use.source.affinity();
    if (own.isEmpty()) {
      return Optional.empty();
    }
    if (use.entry.isDefaultBackend()) {
      return Optional.of(
          "The defaultBackend sets the affinity cookie too. In ingress-nginx only paths do");
    }
    if (IngressAnnotationSettings.isPattern(use.entry.path())
        && !use.source.has("session-cookie-path")) {
      return Optional.of(
          "The affinity cookie has the path /. In ingress-nginx it has the regular expression. Set"
              + " session-cookie-path");
    }
    // The path of a canary without affinity changes nothing.
    return uses(use.service())
        .filter(other -> !other.source.isCanary || other.source.has("affinity"))
        .filter(other -> !other.source.affinity().equals(own))
        .findFirst()
        .map(other ->
            "The Ingress %s has other affinity settings for the Service %s. Each keeps its own, whereas ingress-nginx uses one set for both"
                .formatted(other.source.key, use.service()));
  }

  private Optional<String> ofCanary(Use use) {
    if (use.entry.isDefaultBackend()) {
      return Optional.of(
          "This canary's defaultBackend shares only the requests of other default backends. In"
              + " ingress-nginx it shares those of all rules without a host");
    }
    List<Use> mains = mains(use.slot());
    // Flagger copies the paths of other Services unchanged.
    if (!mains.isEmpty()
        && mains.size() + 1 == bySlot.getOrDefault(use.slot(), List.of()).size()
        && mains.stream().allMatch(main -> main.service().equals(use.service()))) {
      return Optional.empty();
    }
    return uses(use.service())
        .filter(other -> !other.source.equals(use.source))
        .findFirst()
        .map(other ->
            "The Ingress %s has the Service %s too. In ingress-nginx, only the older of the two decides how it is used"
                .formatted(other.source.key, use.service()))
        .or(() -> ofOwnService(use, mains));
  }

  private Optional<String> ofOwnService(Use use, List<Use> mains) {
    HostPattern host = use.entry.host();
    boolean isHostless = host.equals(HostPattern.EVERY);
    if (use.slot().equals(new Slot(host, "/", false))
        && (mains.isEmpty() || isHostless)
        && !mains(new Slot(host, "", false)).isEmpty()) {
      return Optional.of(
          "In ingress-nginx, this canary's path / shares the requests of a defaultBackend. Here it"
              + " needs a main path");
    }
    Set<Slot> slots = uses(use.service()).map(Use::slot).collect(Collectors.toSet());
    List<Use> allMains = slots.stream().flatMap(slot -> mains(slot).stream()).toList();
    if (mains.isEmpty() && !allMains.isEmpty()) {
      return Optional.of(
          "The %s has no main Ingress, so ingress-nginx sends no requests to the Service %s at all. The gateway uses its other paths"
              .formatted(use.entry.describe(), use.service()));
    }
    if (allMains.stream().anyMatch(main -> main.source.has("affinity"))
        && allMains.stream().map(Use::service).distinct().count() > 1) {
      return Optional.of(
          "This canary has the affinity of each of its main Services. In ingress-nginx it has only"
              + " that of the last");
    }
    String namespace = Store.namespaceOf(use.source.key);
    if (isHostless
        && mains.stream().anyMatch(main -> !Store.namespaceOf(main.source.key).equals(namespace))) {
      return Optional.of(
          "Without a host, this canary gets no requests of another namespace. In ingress-nginx it"
              + " does");
    }
    return mains.stream()
        .flatMap(main -> uses(main.service()))
        .filter(other -> !slots.contains(other.slot()))
        .findFirst()
        .map(other ->
            "In ingress-nginx, this canary also gets requests for the %s of the Ingress %s, which has the same main Service. Add that to the canary"
                .formatted(other.entry.describe(), other.source.key));
  }

  private Stream<Use> uses(String service) {
    return byService.getOrDefault(service, List.of()).stream();
  }

  private List<Use> mains(Slot slot) {
    return bySlot.getOrDefault(slot, List.of()).stream()
        .filter(use -> !use.source.isCanary)
        .toList();
  }
}
