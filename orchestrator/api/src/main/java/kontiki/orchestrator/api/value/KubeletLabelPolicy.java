package kontiki.orchestrator.api.value;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import kontiki.base.Internal;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Defines which labels a kubelet may set on its node. The others are reserved because they control
 * pod placement
 * (https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#noderestriction).
 */
@Internal
public final class KubeletLabelPolicy {
  private static final Set<String> KUBELET_LABELS =
      Set.of(
          "kubernetes.io/hostname",
          "kubernetes.io/arch",
          "kubernetes.io/os",
          "beta.kubernetes.io/arch",
          "beta.kubernetes.io/os",
          "beta.kubernetes.io/instance-type",
          "node.kubernetes.io/instance-type",
          "topology.kubernetes.io/region",
          "topology.kubernetes.io/zone",
          "failure-domain.beta.kubernetes.io/region",
          "failure-domain.beta.kubernetes.io/zone");

  private static final List<String> KUBELET_DOMAINS =
      List.of("kubelet.kubernetes.io", "node.kubernetes.io");

  private KubeletLabelPolicy() {}

  /** Returns the added, changed or removed labels that a kubelet may not modify, sorted. */
  public static List<String> forbidden(JsonObject before, JsonObject after) {
    Set<String> changed = new TreeSet<>(before.keys());
    changed.addAll(after.keys());
    return changed.stream()
        .filter(label -> !Objects.equals(before.get(label), after.get(label)))
        .filter(label -> !isAllowed(label))
        .toList();
  }

  /** Returns whether this is a standard label, which a kubelet also updates on an existing Node. */
  public static boolean isWellKnown(String label) {
    return KUBELET_LABELS.contains(label);
  }

  public static boolean isAllowed(String label) {
    String domain = label.substring(0, Math.max(0, label.indexOf('/')));
    boolean reserved = isInDomain(domain, "kubernetes.io") || isInDomain(domain, "k8s.io");
    return !reserved
        || isWellKnown(label)
        || KUBELET_DOMAINS.stream().anyMatch(allowed -> isInDomain(domain, allowed));
  }

  private static boolean isInDomain(String domain, String parent) {
    return domain.equals(parent) || domain.endsWith("." + parent);
  }
}
