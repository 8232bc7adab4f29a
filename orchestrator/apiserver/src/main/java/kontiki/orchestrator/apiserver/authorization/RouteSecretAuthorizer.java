package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;

/**
 * Lets a user with the verb {@code read-for-routes} on Secrets, such as the gateway, read by name
 * those that an Ingress or a Gateway refers to. Thread-safe; only reads caches.
 *
 * @param objects returns the objects of a qualified resource in a namespace; none if it is not
 *     served
 */
public record RouteSecretAuthorizer(
    Authorizer rbac, BiFunction<String, String, List<CachedObject>> objects) implements Authorizer {
  private static final String GATEWAY_API = "gateway.networking.k8s.io";
  private static final List<String> READ_VERBS = List.of("get", "list", "watch");

  @Override
  public AuthorizationDecision decide(AuthorizationAttributes request) {
    if (!request.group().isEmpty()
        || !request.combinedResource().equals("secrets")
        || !READ_VERBS.contains(request.verb())
        || !rbac.allows(request.with(request.user(), "read-for-routes"))) {
      return new AuthorizationDecision.NoOpinion("");
    }
    String namespace = request.namespace();
    String name = request.name();
    return !namespace.isEmpty() && !name.isEmpty() && isReferenced(namespace, name)
        ? new AuthorizationDecision.Allow("")
        : new AuthorizationDecision.NoOpinion(
            "can only read a Secret by name, if an Ingress or a Gateway refers to it");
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

  private boolean isReferenced(String namespace, String name) {
    return list("ingresses.networking.k8s.io", namespace)
            .anyMatch(ingress -> refersTo(ingress, namespace, name))
        || Stream.concat(Stream.of(namespace), grantedNamespaces(namespace, name))
            .distinct()
            .flatMap(from -> list("gateways." + GATEWAY_API, from))
            .anyMatch(gateway -> hasCertificate(gateway, namespace, name));
  }

  /** Returns the namespaces whose Gateways a ReferenceGrant allows to refer to a Secret. */
  private Stream<String> grantedNamespaces(String namespace, String name) {
    return list("referencegrants." + GATEWAY_API, namespace)
        .map(grant -> grant.objectOrEmpty("spec"))
        .filter(spec ->
            spec.objects("to").stream()
                .anyMatch(to -> isSecret(to) && List.of("", name).contains(to.string("name", ""))))
        .flatMap(spec -> spec.objects("from").stream())
        .filter(from -> GATEWAY_API.equals(from.get("group")) && "Gateway".equals(from.get("kind")))
        .map(from -> from.string("namespace", ""))
        .filter(from -> !from.isEmpty());
  }

  private static boolean hasCertificate(JsonObject gateway, String namespace, String name) {
    String own = gateway.stringOrEmpty("metadata", "namespace");
    return gateway.objectOrEmpty("spec").objects("listeners").stream()
        .flatMap(listener -> listener.objectOrEmpty("tls").objects("certificateRefs").stream())
        .anyMatch(reference ->
            isSecret(reference)
                && name.equals(reference.get("name"))
                && namespace.equals(reference.string("namespace", own)));
  }

  private static boolean isSecret(JsonObject reference) {
    return reference.string("group", "").isEmpty()
        && reference.string("kind", "Secret").equals("Secret");
  }

  private Stream<JsonObject> list(String resource, String namespace) {
    return objects.apply(resource, namespace).stream().map(CachedObject::tree);
  }
}
