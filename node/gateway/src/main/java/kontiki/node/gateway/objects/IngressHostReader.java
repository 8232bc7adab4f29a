package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressTLS;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/** Reads the hosts and certificates of Ingresses. {@link IngressPlan} builds their routes. */
public final class IngressHostReader {

  private IngressHostReader() {}

  /** Returns the Ingresses that the gateway serves, oldest first. */
  public static List<Ingress> served(Collection<Ingress> all, IngressClasses classes) {
    return all.stream().filter(classes::serves).sorted(CreationOrder.OLDEST_FIRST).toList();
  }

  /** Returns the Ingresses' host claims. A wildcard under {@code tls} claims no requests. */
  public static List<HostnameNamespaceOwners.Claim> claims(
      Collection<Ingress> served, IngressClasses classes) {
    List<HostnameNamespaceOwners.Claim> claims = new ArrayList<>();
    for (Ingress ingress : served) {
      String namespace = ingress.getMetadata().getNamespace();
      String created = CreationOrder.created(ingress);
      Set<String> sharedWith = AllowedNamespacesAnnotation.namespaces(classes.annotations(ingress));
      orEmpty(ingress.getSpec().getRules()).stream()
          .map(rule -> host(rule.getHost()))
          .distinct()
          .forEach(host ->
              claims.add(new HostnameNamespaceOwners.Claim(host, namespace, sharedWith, created)));
      orEmpty(ingress.getSpec().getTls()).stream()
          .flatMap(IngressHostReader::hosts)
          .distinct()
          .forEach(host ->
              claims.add(
                  new HostnameNamespaceOwners.Claim(
                      host, namespace, sharedWith, created, host.isWildcard())));
    }
    return claims;
  }

  /**
   * Returns the certificate Secret of each host, as {@code namespace/name}. A Secret without hosts
   * is the default for all hosts that have none.
   */
  public static Map<HostPattern, String> certificates(
      Collection<Ingress> served, HostnameNamespaceOwners owners) {
    Map<HostPattern, String> secrets = new LinkedHashMap<>();
    for (Ingress ingress : served) {
      String namespace = ingress.getMetadata().getNamespace();
      for (IngressTLS tls : orEmpty(ingress.getSpec().getTls())) {
        if (hasSecret(tls)) {
          String secret = Store.key(namespace, tls.getSecretName());
          hosts(tls)
              .filter(host -> owners.allowsCertificate(host, namespace))
              .forEach(host -> secrets.putIfAbsent(host, secret));
        }
      }
    }
    // A host uses its owner's default certificate in preference to that of an older Ingress.
    for (Ingress ingress : served) {
      String namespace = ingress.getMetadata().getNamespace();
      orEmpty(ingress.getSpec().getTls()).stream()
          .filter(tls -> orEmpty(tls.getHosts()).isEmpty() && hasSecret(tls))
          .findFirst()
          .map(tls -> Store.key(namespace, tls.getSecretName()))
          .ifPresent(secret ->
              orEmpty(ingress.getSpec().getRules()).stream()
                  .map(rule -> host(rule.getHost()))
                  .filter(host -> owners.allows(host, namespace))
                  .filter(host -> !isDefaultFor(host, secret, secrets))
                  .forEach(host -> secrets.putIfAbsent(host, secret)));
    }
    return secrets;
  }

  /** Returns whether a Secret is the default, and no other namespace's wildcard overrides it. */
  private static boolean isDefaultFor(
      HostPattern host, String secret, Map<HostPattern, String> secrets) {
    return secret.equals(secrets.get(HostPattern.EVERY))
        && host.covering().stream()
            .map(secrets::get)
            .filter(Objects::nonNull)
            .allMatch(other -> Store.namespaceOf(other).equals(Store.namespaceOf(secret)));
  }

  private static boolean hasSecret(IngressTLS tls) {
    return tls.getSecretName() != null && !tls.getSecretName().isEmpty();
  }

  private static Stream<HostPattern> hosts(IngressTLS tls) {
    return orEmpty(tls.getHosts()).isEmpty()
        ? Stream.of(HostPattern.EVERY)
        : tls.getHosts().stream().map(IngressHostReader::host);
  }

  /** Parses the host of a rule, which may be absent. */
  public static HostPattern host(@Nullable String text) {
    return HostPattern.of(Objects.requireNonNullElse(text, ""), HostPattern.Kind.ONE_LABEL);
  }

  static <T> List<T> orEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }
}
