package kontiki.node.gateway.gatewayapi;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Builds CA bundles from the references of Gateways and policies, and records which ConfigMaps they
 * need. Used for one translation; not thread-safe.
 */
final class CaBundles {
  /** The key of the certificates in a ConfigMap. */
  static final String KEY = "ca.crt";

  /** Limited because each ConfigMap is polled. */
  static final int MAX_CONFIG_MAPS_PER_NAMESPACE = 32;

  /** Each distinct combination of ConfigMaps is counted once. */
  static final int MAX_BYTES_PER_NAMESPACE = 2 << 20;

  /**
   * The result of resolving a list of references.
   *
   * @param pem the certificates of the usable references; empty if there are none
   * @param findings why the other references are unusable
   */
  record Bundle(String pem, List<Finding> findings) {}

  private record Use(String namespace, List<String> configMaps) {}

  private final Map<String, String> certificates;
  private final References references;
  private final Set<String> needed = new HashSet<>();
  private final Map<Use, String> joined = new HashMap<>();
  private final NamespaceQuota count = new NamespaceQuota(MAX_CONFIG_MAPS_PER_NAMESPACE);
  private final NamespaceQuota bytes = new NamespaceQuota(MAX_BYTES_PER_NAMESPACE);

  /**
   * @param certificates PEM by ConfigMap, as {@code namespace/name}
   */
  CaBundles(Map<String, String> certificates, References references) {
    this.certificates = certificates;
    this.references = references;
  }

  /** Returns the referenced ConfigMaps, whether or not they exist. */
  Set<String> needed() {
    return Set.copyOf(needed);
  }

  /**
   * Resolves the references of an object.
   *
   * @param wrongKind the reason to give for a reference to something other than a ConfigMap
   */
  Bundle resolve(HasMetadata from, List<Reference> wanted, String wrongKind) {
    List<Finding> findings = new ArrayList<>();
    SortedSet<String> usable = new TreeSet<>();
    for (Reference reference : wanted) {
      problem(from, reference, wrongKind)
          .ifPresentOrElse(findings::add, () -> usable.add(reference.key()));
    }
    Use use = new Use(from.getMetadata().getNamespace(), List.copyOf(usable));
    if (!joined.containsKey(use)) {
      List<String> parts = usable.stream().map(certificates::get).toList();
      if (bytes.take(use.namespace, parts.stream().mapToLong(String::length).sum())) {
        joined.put(use, String.join("\n", parts));
      } else {
        findings.add(
            invalid(
                "the namespace uses more than "
                    + MAX_BYTES_PER_NAMESPACE
                    + " bytes of CA certificates"));
      }
    }
    return new Bundle(joined.getOrDefault(use, ""), findings);
  }

  private Optional<Finding> problem(HasMetadata from, Reference to, String wrongKind) {
    if (!to.isCore("ConfigMap")) {
      return Optional.of(Finding.unresolved(wrongKind, to + " cannot hold CAs: use a ConfigMap"));
    }
    if (!references.allow(from, to)) {
      return Optional.of(References.notPermitted(to));
    }
    if (!needed.contains(to.key()) && !count.take(from.getMetadata().getNamespace(), 1)) {
      return Optional.of(
          invalid(
              "the namespace uses more than "
                  + MAX_CONFIG_MAPS_PER_NAMESPACE
                  + " ConfigMaps with CAs"));
    }
    needed.add(to.key());
    return certificates.containsKey(to.key())
        ? Optional.empty()
        : Optional.of(
            invalid(
                "%s does not exist, or has no valid PEM certificates of at most %d bytes in %s"
                    .formatted(to, CaConfigMaps.MAX_BYTES, KEY)));
  }

  private static Finding invalid(String message) {
    return Finding.unresolved("InvalidCACertificateRef", message);
  }
}
