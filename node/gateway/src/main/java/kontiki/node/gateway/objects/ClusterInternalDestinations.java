package kontiki.node.gateway.objects;

import java.util.Optional;
import kontiki.node.gateway.route.AddressGuard;
import kontiki.orchestrator.client.Store;

/**
 * The DNS names and addresses that belong to the cluster.
 *
 * @param domain the DNS domain of Services, such as {@code cluster.local}
 */
public record ClusterInternalDestinations(String domain, AddressGuard guard) {
  public static final String DEFAULT_DOMAIN = "cluster.local";

  /** Denies all external addresses, for a gateway that has no information about its node. */
  public static final ClusterInternalDestinations CLOSED =
      new ClusterInternalDestinations(
          DEFAULT_DOMAIN, new AddressGuard(address -> true, address -> true, address -> false));

  /**
   * Returns the Service that a DNS name refers to, as {@code namespace/name}. The short form {@code
   * name.namespace} is accepted only for the caller's namespace, so that a namespace named {@code
   * com} cannot capture {@code example.com}.
   *
   * @param name in lower case, without a trailing dot
   */
  Optional<String> service(String name, String ownNamespace) {
    if (name.contains(":") || name.equals("localhost")) {
      return Optional.empty();
    }
    String local =
        name.endsWith(".svc." + domain)
            ? name.substring(0, name.length() - domain.length() - 1)
            : name;
    String qualified =
        local.endsWith(".svc")
            ? local.substring(0, local.length() - ".svc".length())
            : local.contains(".") ? local : local + "." + ownNamespace;
    int dot = qualified.lastIndexOf('.');
    String namespace = qualified.substring(dot + 1);
    return dot > 0
            && (local.endsWith(".svc")
                || (namespace.equals(ownNamespace) && qualified.indexOf('.') == dot))
        ? Optional.of(Store.key(namespace, qualified.substring(0, dot)))
        : Optional.empty();
  }
}
