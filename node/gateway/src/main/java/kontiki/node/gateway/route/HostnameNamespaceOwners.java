package kontiki.node.gateway.route;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Maps each host to the namespace that owns it. The oldest claim wins. A wildcard owns the hosts
 * that it covers, except those that were claimed before it. The catch-all pattern cannot be owned.
 * Immutable.
 */
public final class HostnameNamespaceOwners {
  /** In {@link Claim#sharedWith}: all namespaces. */
  public static final String ALL = "*";

  public static final HostnameNamespaceOwners NONE = of(List.of());

  /**
   * A claim on a host by an Ingress or a Gateway listener.
   *
   * @param sharedWith other namespaces that may use the host
   * @param creationTimestamp of the object, as the API server wrote it
   * @param isCertificateOnly whether it claims only a wildcard's certificate, and no requests
   */
  public record Claim(
      HostPattern host,
      String namespace,
      Set<String> sharedWith,
      String creationTimestamp,
      boolean isCertificateOnly) {
    public Claim(
        HostPattern host, String namespace, Set<String> sharedWith, String creationTimestamp) {
      this(host, namespace, sharedWith, creationTimestamp, false);
    }
  }

  /** A namespace that owns a host, and those that it shares the host with. */
  private record Owner(String namespace, Set<String> sharedWith, int rank) {
    boolean allows(String other) {
      return namespace.equals(other) || sharedWith.contains(other) || sharedWith.contains(ALL);
    }
  }

  private record Key(HostPattern host, String namespace) {}

  private final Map<HostPattern, Owner> owners = new HashMap<>();
  private final Map<HostPattern, Owner> certificateOwners = new HashMap<>();
  private final List<Claim> winners = new ArrayList<>();

  private HostnameNamespaceOwners(Collection<Claim> claims) {
    Map<Key, Set<String>> shared = new HashMap<>();
    for (Claim claim : claims) {
      shared
          .computeIfAbsent(new Key(claim.host, claim.namespace), key -> new HashSet<>())
          .addAll(claim.sharedWith);
    }
    for (Claim claim :
        claims.stream().sorted(Comparator.comparing(Claim::creationTimestamp)).toList()) {
      if (claim.host.kind() != HostPattern.Kind.EVERY && allows(claim.host, claim.namespace)) {
        Set<String> others = shared.getOrDefault(new Key(claim.host, claim.namespace), Set.of());
        Map<HostPattern, Owner> kind = claim.isCertificateOnly ? certificateOwners : owners;
        if (kind.putIfAbsent(claim.host, new Owner(claim.namespace, others, winners.size()))
            == null) {
          winners.add(claim);
        }
      }
    }
  }

  /** Resolves the claims. Of claims that are equally old, the first one wins. */
  public static HostnameNamespaceOwners of(Collection<Claim> claims) {
    return new HostnameNamespaceOwners(claims);
  }

  /** Returns whether a namespace may use a host. */
  public boolean allows(HostPattern host, String namespace) {
    return owner(host).map(owner -> owner.allows(namespace)).orElse(true);
  }

  /** Returns whether a namespace owns a host, as opposed to having it shared. */
  public boolean owns(HostPattern host, String namespace) {
    return owner(host).filter(owner -> owner.namespace.equals(namespace)).isPresent();
  }

  /** Returns the winning claims, oldest first. */
  public List<Claim> winners() {
    return List.copyOf(winners);
  }

  /** Returns whether a namespace may set the certificate of a host or wildcard. */
  public boolean allowsCertificate(HostPattern host, String namespace) {
    Owner first = certificateOwners.get(host);
    if (first == null || owns(host, namespace)) {
      return allows(host, namespace);
    }
    return first.namespace.equals(namespace)
        || (first.allows(namespace) && allows(host, namespace));
  }

  /**
   * Returns whether a namespace's wildcard certificate may be used for a host that it covers: if
   * the host's owner allows it, or if the certificate was claimed first.
   */
  public boolean allowsWildcard(HostPattern wildcard, String namespace, HostPattern host) {
    Owner first = certificateOwners.get(wildcard);
    return owner(host)
        .map(owner ->
            owner.allows(namespace)
                || (first != null && first.allows(namespace) && first.rank < owner.rank))
        .orElse(true);
  }

  /** Returns a predicate for the namespaces that may receive the requests for a host. */
  Predicate<String> allowed(String host) {
    Optional<Owner> owner = owner(new HostPattern(HostPattern.Kind.EXACT, host));
    return namespace -> owner.isEmpty() || namespace.isEmpty() || owner.get().allows(namespace);
  }

  private Optional<Owner> owner(HostPattern host) {
    for (HostPattern pattern : host.covering()) {
      Owner owner = owners.get(pattern);
      if (owner != null) {
        return Optional.of(owner);
      }
    }
    return Optional.empty();
  }
}
