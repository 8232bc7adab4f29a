package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;

/**
 * Lets a user with the verb {@code read-for-routes} on Secrets or ConfigMaps, such as the gateway,
 * read by name those that an Ingress or an object of the Gateway API refers to, and list the
 * ConfigMaps of ingress-nginx. Thread-safe; only reads caches.
 *
 * @param objects returns the objects of a qualified resource in a namespace; none if it is not
 *     served
 */
public record RouteReferenceAuthorizer(
    Authorizer rbac, BiFunction<String, String, List<CachedObject>> objects) implements Authorizer {
  private static final String GATEWAY_API = "gateway.networking.k8s.io";
  private static final List<String> READ_VERBS = List.of("get", "list", "watch");
  private static final String SECRET = "Secret";
  private static final String CONFIG_MAP = "ConfigMap";
  private static final List<String> NGINX_CHARTS = List.of("ingress-nginx", "rke2-ingress-nginx");

  /** The object that a request is for. */
  private record Target(String kind, String namespace, String name) {
    boolean hasKindOf(JsonObject reference) {
      return reference.string("group", "").isEmpty()
          && reference.string("kind", SECRET).equals(kind);
    }

    boolean isAmong(Stream<JsonObject> references, String defaultNamespace) {
      return references.anyMatch(reference ->
          hasKindOf(reference)
              && name.equals(reference.get("name"))
              && namespace.equals(reference.string("namespace", defaultNamespace)));
    }
  }

  @Override
  public AuthorizationDecision decide(AuthorizationAttributes request) {
    if (!request.group().isEmpty()
        || !List.of("secrets", "configmaps").contains(request.combinedResource())
        || !READ_VERBS.contains(request.verb())
        || !rbac.allows(request.with(request.user(), "read-for-routes"))) {
      return new AuthorizationDecision.NoOpinion("");
    }
    boolean isSecret = request.resource().equals("secrets");
    var target = new Target(isSecret ? SECRET : CONFIG_MAP, request.namespace(), request.name());
    boolean isAllowed =
        target.name.isEmpty()
            ? !isSecret && selectsNginx(request.selectors())
            : !target.namespace.isEmpty() && isReferenced(target);
    return isAllowed
        ? new AuthorizationDecision.Allow("")
        : new AuthorizationDecision.NoOpinion(
            "can only read a %s by name, if an Ingress or the Gateway API refers to it"
                .formatted(target.kind));
  }

  private static boolean selectsNginx(RequestSelectors selectors) {
    return selectors.labels().stream()
        .anyMatch(label ->
            "app.kubernetes.io/name".equals(label.get("key"))
                && "In".equals(label.get("operator"))
                && NGINX_CHARTS.containsAll(label.strings("values")));
  }

  /** Returns the values of the annotations that name a Secret, such as {@code auth-secret}. */
  public static List<String> annotatedSecrets(JsonObject object) {
    JsonObject annotations = object.objectOrEmpty("metadata", "annotations");
    return annotations.keys().stream()
        .filter(key -> key.endsWith("-secret"))
        .map(key -> annotations.string(key, "").strip())
        .toList();
  }

  /**
   * An Ingress inherits the annotations of its class, and names only its own namespace's Secrets.
   */
  private boolean refersTo(JsonObject ingress, String namespace, String name) {
    return ingress.objectOrEmpty("spec").objects("tls").stream()
            .anyMatch(tls -> name.equals(tls.get("secretName")))
        || Stream.concat(Stream.of(ingress), classesOf(ingress))
            .flatMap(object -> annotatedSecrets(object).stream())
            .anyMatch(List.of(name, namespace + "/" + name)::contains);
  }

  private Stream<JsonObject> classesOf(JsonObject ingress) {
    String name =
        ingress
            .objectOrEmpty("spec")
            .string(
                "ingressClassName",
                ingress.stringOrEmpty("metadata", "annotations", "kubernetes.io/ingress.class"));
    return list("ingressclasses.networking.k8s.io", "")
        .filter(one ->
            name.isEmpty()
                ? "true"
                    .equals(
                        one.at(
                            "metadata",
                            "annotations",
                            "ingressclass.kubernetes.io/is-default-class"))
                : name.equals(one.at("metadata", "name")));
  }

  private boolean isReferenced(Target target) {
    String namespace = target.namespace;
    boolean isUsedInNamespace =
        target.kind.equals(SECRET)
            ? list("ingresses.networking.k8s.io", namespace)
                .anyMatch(ingress -> refersTo(ingress, namespace, target.name))
            : list("backendtlspolicies." + GATEWAY_API, namespace)
                .anyMatch(policy -> target.isAmong(cas(policy.objectOrEmpty("spec")), namespace));
    return isUsedInNamespace
        || Stream.concat(Stream.of(namespace), grantedNamespaces(target))
            .distinct()
            .anyMatch(from ->
                list("gateways." + GATEWAY_API, from)
                    .anyMatch(gateway -> target.isAmong(references(gateway, target.kind), from)));
  }

  /** Returns the namespaces whose Gateways a ReferenceGrant allows to refer to an object. */
  private Stream<String> grantedNamespaces(Target target) {
    return list("referencegrants." + GATEWAY_API, target.namespace)
        .map(grant -> grant.objectOrEmpty("spec"))
        .filter(spec ->
            spec.objects("to").stream()
                .anyMatch(to ->
                    target.hasKindOf(to)
                        && List.of("", target.name).contains(to.string("name", ""))))
        .flatMap(spec -> spec.objects("from").stream())
        .filter(from -> GATEWAY_API.equals(from.get("group")) && "Gateway".equals(from.get("kind")))
        .map(from -> from.string("namespace", ""))
        .filter(from -> !from.isEmpty());
  }

  /** A Gateway takes its certificates from Secrets, and the CAs of its clients from ConfigMaps. */
  private static Stream<JsonObject> references(JsonObject gateway, String kind) {
    if (kind.equals(SECRET)) {
      return gateway.objectOrEmpty("spec").objects("listeners").stream()
          .flatMap(listener -> listener.objectOrEmpty("tls").objects("certificateRefs").stream());
    }
    JsonObject frontend = gateway.objectOrEmpty("spec", "tls", "frontend");
    return Stream.concat(
            Stream.of(frontend.objectOrEmpty("default")),
            frontend.objects("perPort").stream().map(port -> port.objectOrEmpty("tls")))
        .flatMap(RouteReferenceAuthorizer::cas);
  }

  private static Stream<JsonObject> cas(JsonObject tls) {
    return tls.objectOrEmpty("validation").objects("caCertificateRefs").stream();
  }

  private Stream<JsonObject> list(String resource, String namespace) {
    return objects.apply(resource, namespace).stream().map(CachedObject::tree);
  }
}
