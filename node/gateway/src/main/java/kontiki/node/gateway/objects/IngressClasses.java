package kontiki.node.gateway.objects;

import static kontiki.node.gateway.objects.IgnoredRestrictions.allAnnotations;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClassBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which Ingresses the gateway serves: those that name one of its classes, and those without
 * a class if one of its classes is the default. Immutable.
 */
public final class IngressClasses {
  /** The controller of the gateway's classes. */
  public static final String CONTROLLER = "kontiki.io/gateway";

  /** The annotation that marks the default IngressClass. */
  public static final String DEFAULT = "ingressclass.kubernetes.io/is-default-class";

  /** Hands an ingress-nginx class to the gateway, as its {@code controller} field is immutable. */
  private static final String SERVE = "kontiki.io/serve";

  private static final String OWN_NAME = "kontiki";
  private static final String NGINX_CONTROLLER = "k8s.io/ingress-nginx";
  private static final String LEGACY_CLASS = "kubernetes.io/ingress.class";
  private static final Map<String, String> NGINX_DEFAULTS =
      Map.of(
          NginxAnnotationReader.PREFIX + "ssl-redirect",
          "true",
          NginxAnnotationReader.PREFIX + "proxy-body-size",
          "1m");
  private static final String ALLOWLIST = NginxAnnotationReader.PREFIX + "allowlist-source-range";
  private static final String WHITELIST = NginxAnnotationReader.PREFIX + "whitelist-source-range";

  private static final String GLOBAL_AUTH = NginxAnnotationReader.PREFIX + "enable-global-auth";
  private static final Pattern EXTERNAL_AUTH =
      Pattern.compile(
          Pattern.quote(NginxAnnotationReader.PREFIX) + "auth-(?!type|secret|realm|tls-).*");

  private final SortedMap<String, IngressClass> classes = new TreeMap<>();

  private final Map<String, List<String>> refusals = new ConcurrentHashMap<>();
  private final NginxConfigMaps configMaps;

  private IngressClasses(Collection<IngressClass> all, NginxConfigMaps configMaps) {
    this.configMaps = configMaps;
    all.forEach(one -> classes.put(one.getMetadata().getName(), one));
  }

  public static IngressClasses of(Collection<IngressClass> classes, NginxConfigMaps configMaps) {
    return new IngressClasses(classes, configMaps);
  }

  /** Returns the classes for a caller that cannot read the ConfigMaps of ingress-nginx. */
  public static IngressClasses of(Collection<IngressClass> classes) {
    return of(classes, new NginxConfigMaps(_ -> Optional.empty()));
  }

  /**
   * Returns the classes as they would be once the gateway has replaced ingress-nginx. A class that
   * an Ingress names, but that does not exist, is taken to be one of ingress-nginx, as is a missing
   * default class. The operator is assumed to have accepted the shared address and a missing
   * ConfigMap.
   */
  public static IngressClasses afterMigration(
      Collection<IngressClass> existing,
      Collection<Ingress> ingresses,
      List<ConfigMap> configMaps) {
    List<IngressClass> all = new ArrayList<>();
    boolean hasDefault = existing.stream().anyMatch(IngressClasses::isDefault);
    for (Ingress ingress : ingresses) {
      String name = className(ingress).orElse("");
      all.add(
          new IngressClassBuilder()
              .withNewMetadata()
              .withName(name)
              .addToAnnotations(DEFAULT, Boolean.toString(name.isEmpty() && !hasDefault))
              .endMetadata()
              .withNewSpec()
              .withController(name.equals(OWN_NAME) ? CONTROLLER : NGINX_CONTROLLER)
              .endSpec()
              .build());
    }
    all.addAll(existing);
    all.replaceAll(one -> {
      Map<String, String> annotations = new HashMap<>(allAnnotations(one));
      if (hasController(one, NGINX_CONTROLLER)) {
        annotations.put(SERVE, "true");
      }
      annotations.merge(
          IgnoredRestrictions.ANNOTATION,
          IgnoredRestrictions.SEPARATE_ADDRESS + "," + IgnoredRestrictions.MISSING_CONFIG_MAP,
          (own, assumed) -> own + "," + assumed);
      return one.edit().editMetadata().withAnnotations(annotations).endMetadata().build();
    });
    // Rendered charts often have no namespace, so a ConfigMap is read wherever it is.
    return of(all, new NginxConfigMaps(_ -> Optional.of(configMaps)));
  }

  /** Returns whether a class is marked as the default. */
  public static boolean isDefault(IngressClass one) {
    return "true".equals(allAnnotations(one).get(DEFAULT));
  }

  private static boolean hasController(IngressClass one, String controller) {
    return one.getSpec() != null && controller.equals(one.getSpec().getController());
  }

  private static boolean isServed(IngressClass one) {
    return hasController(one, CONTROLLER)
        || (hasController(one, NGINX_CONTROLLER) && "true".equals(allAnnotations(one).get(SERVE)));
  }

  /** Returns the class that an Ingress names in its spec or in the legacy annotation. */
  public static Optional<String> className(Ingress ingress) {
    return Optional.ofNullable(ingress.getSpec())
        .map(spec -> spec.getIngressClassName())
        .or(() -> Optional.ofNullable(allAnnotations(ingress).get(LEGACY_CLASS)));
  }

  private Optional<IngressClass> servedClass(Ingress ingress) {
    Optional<String> name = className(ingress);
    return name.isPresent()
        ? name.map(classes::get).filter(IngressClasses::isServed)
        : classes.values().stream().filter(one -> isDefault(one) && isServed(one)).findFirst();
  }

  /** Returns whether the gateway serves an Ingress. */
  public boolean serves(Ingress ingress) {
    return ingress.getSpec() != null && servedClass(ingress).isPresent();
  }

  /** Returns whether the defaults of ingress-nginx apply. */
  public boolean isNginx(Ingress ingress) {
    return servedClass(ingress).filter(IngressClasses::isNginx).isPresent();
  }

  private static boolean isNginx(IngressClass one) {
    return one.getMetadata().getName().equals("nginx") || hasController(one, NGINX_CONTROLLER);
  }

  /** Returns the annotations of a class that its Ingresses inherit. */
  private static Map<String, String> defaults(IngressClass one) {
    Map<String, String> defaults = new HashMap<>(isNginx(one) ? NGINX_DEFAULTS : Map.of());
    IgnoredRestrictions.remainingAnnotations(one)
        .forEach((key, value) -> {
          if (key.startsWith(NginxAnnotationReader.PREFIX)
              || UnsupportedAnnotations.isRestriction(key, value)
              || key.equals(AllowedNamespacesAnnotation.ANNOTATION)) {
            defaults.put(key, value);
          }
        });
    return defaults;
  }

  /** Returns why the class of an Ingress blocks it. */
  List<String> refusals(Ingress ingress) {
    return servedClass(ingress).map(this::refusals).orElse(List.of());
  }

  private List<String> refusals(IngressClass one) {
    String name = one.getMetadata().getName();
    List<String> known = refusals.get(name);
    if (known == null) {
      known =
          Stream.concat(
                  ownRefusals(one).stream(),
                  isNginx(one) ? configMaps.refusals(one).stream() : Stream.<String>empty())
              .map(reason -> "the IngressClass " + name + " is blocked, because " + reason)
              .toList();
      refusals.put(name, known);
    }
    return known;
  }

  private List<String> ownRefusals(IngressClass one) {
    Set<String> ignored = IgnoredRestrictions.names(one);
    List<String> reasons = new ArrayList<>();
    IngressClass first = addressOwner().orElse(one);
    if (!first.equals(one) && !ignored.contains(IgnoredRestrictions.SEPARATE_ADDRESS)) {
      reasons.add(
          "it has no address of its own: all clients that reach the class %s would reach it too. If that is intended, list %s in the class's annotation %s"
              .formatted(
                  first.getMetadata().getName(),
                  IgnoredRestrictions.SEPARATE_ADDRESS,
                  IgnoredRestrictions.ANNOTATION));
    }
    if (one.getSpec().getParameters() != null && !ignored.contains("parameters")) {
      reasons.add(
          "its spec.parameters may restrict access and are not supported. Remove them, or list"
              + " parameters in the class's annotation "
              + IgnoredRestrictions.ANNOTATION);
    }
    return reasons;
  }

  /** Returns the class that the gateway created, or else the oldest that it serves. */
  private Optional<IngressClass> addressOwner() {
    return classes.values().stream()
        .filter(IngressClasses::isServed)
        .min(
            Comparator.comparing((IngressClass one) -> !hasController(one, CONTROLLER))
                .thenComparing(one -> !one.getMetadata().getName().equals(OWN_NAME))
                .thenComparing(CreationOrder.OLDEST_FIRST));
  }

  /** Returns the problems of the classes' own annotations. */
  List<ObjectProblem> problems(BackendResolver backends) {
    List<ObjectProblem> all = new ArrayList<>();
    for (IngressClass one : classes.values()) {
      if (isServed(one)) {
        IngressProblemCollector problems = new IngressProblemCollector();
        refusals(one).forEach(problems::block);
        NginxAnnotationReader annotations = new NginxAnnotationReader(defaults(one), problems);
        // Each Ingress looks for an auth-secret in its own namespace.
        BasicAuthUserReader noFiles =
            new BasicAuthUserReader("default", _ -> new AuthSecrets.State.Loading());
        var access =
            new AccessAnnotations("default", Set.of(), false, annotations, problems)
                .read(noFiles, backends, true);
        var _ = new IngressAnnotationSettings("", isNginx(one), annotations, access, problems);
        for (IngressProblem problem : problems.list()) {
          all.add(
              new ObjectProblem(
                  one,
                  problem.reason(),
                  "An Ingress with only the annotations of this class gets this warning. "
                      + problem.message()));
        }
      } else if (!allAnnotations(one).getOrDefault(SERVE, "false").equals("false")) {
        all.add(
            new ObjectProblem(
                one,
                IngressProblem.Reason.ANNOTATION_IGNORED,
                "The annotation %s has no effect. It must be true, on a class with the controller %s"
                    .formatted(SERVE, NGINX_CONTROLLER)));
      }
    }
    return all;
  }

  /** Returns the annotations of an Ingress, merged over the defaults of its class. */
  Map<String, String> annotations(Ingress ingress) {
    Map<String, String> own = applicableAnnotations(ingress);
    Map<String, String> merged =
        servedClass(ingress).map(IngressClasses::defaults).orElseGet(HashMap::new);
    if (own.containsKey(ALLOWLIST) || own.containsKey(WHITELIST)) {
      merged.remove(ALLOWLIST);
      merged.remove(WHITELIST);
    }
    if (NginxAnnotationReader.isFalse(
        own.getOrDefault(GLOBAL_AUTH, merged.getOrDefault(GLOBAL_AUTH, "")))) {
      merged.keySet().removeIf(EXTERNAL_AUTH.asMatchPredicate());
    }
    merged.putAll(own);
    return merged;
  }

  /** Returns an Ingress's own annotations, without those that it or its class ignores. */
  private Map<String, String> applicableAnnotations(Ingress ingress) {
    Map<String, String> own = IgnoredRestrictions.remainingAnnotations(ingress);
    servedClass(ingress).ifPresent(one -> own.keySet().removeAll(IgnoredRestrictions.names(one)));
    return own;
  }

  /** Returns the keys of an Ingress's own annotations that it or its class ignores, sorted. */
  public List<String> ignoredAnnotations(Ingress ingress) {
    Map<String, String> applicable = applicableAnnotations(ingress);
    return allAnnotations(ingress).keySet().stream()
        .filter(key -> !applicable.containsKey(key))
        .sorted()
        .toList();
  }

  /** Returns whether an Ingress inherits an ingress-nginx annotation from its class. */
  boolean inherits(Ingress ingress, String annotation) {
    return !applicableAnnotations(ingress).containsKey(NginxAnnotationReader.PREFIX + annotation);
  }

  /** Returns advice for an Ingress that no controller seems to serve. */
  Optional<String> unservedReason(Ingress ingress) {
    if (serves(ingress)) {
      return Optional.empty();
    }
    // Another controller may serve it without an IngressClass, and then writes its address.
    boolean hasAddress =
        ingress.getStatus() != null
            && ingress.getStatus().getLoadBalancer() != null
            && !IngressHostReader.orEmpty(ingress.getStatus().getLoadBalancer().getIngress())
                .isEmpty();
    String name = className(ingress).orElse("");
    IngressClass named = classes.get(name);
    boolean isDangling =
        named == null
            && ingress.getSpec() != null
            && ingress.getSpec().getIngressClassName() != null;
    if ((hasAddress && !isDangling)
        || (named == null
            && name.isEmpty()
            && classes.values().stream().anyMatch(IngressClasses::isDefault))) {
      return Optional.empty();
    }
    if (named != null) {
      return hasController(named, NGINX_CONTROLLER)
          ? Optional.of(
              "The IngressClass %s belongs to ingress-nginx. If that no longer runs, annotate the class with %s=true"
                  .formatted(name, SERVE))
          : Optional.empty();
    }
    String served =
        classes.values().stream()
            .filter(IngressClasses::isServed)
            .map(one -> one.getMetadata().getName())
            .collect(Collectors.joining(" or "));
    return Optional.of(
        "%s, so this Ingress is not served. Set ingressClassName to %s, or create the class with the controller %s"
            .formatted(
                name.isEmpty()
                    ? "There is no default IngressClass"
                    : "There is no IngressClass " + name,
                served.isEmpty() ? "a class that exists" : served,
                CONTROLLER));
  }
}
