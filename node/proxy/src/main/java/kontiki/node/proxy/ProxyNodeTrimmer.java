package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.files.FileProblems;
import kontiki.node.proxy.network.PodSourceFilter;
import kontiki.node.proxy.network.WireGuardKeys;
import kontiki.node.proxy.policy.PolicyEnforcementScope;

/** Shrinks Nodes to the fields that the proxy reads, since every node caches all of them. Pure. */
final class ProxyNodeTrimmer {
  private static final Set<String> LABELS =
      Set.of(ProxyObjectReader.ZONE_LABEL, LoadBalancerAnnouncements.EXCLUDE_LABEL);
  private static final Set<String> ANNOTATIONS =
      Set.of(
          WireGuardKeys.ANNOTATION,
          PodSourceFilter.ANNOTATION,
          PolicyEnforcementScope.ANNOTATION,
          ProxyExternalIpValidator.ALLOWED_NAMESPACES_ANNOTATION,
          FileProblems.PREFIX + NetworkConditionReporter.COMPONENT);
  private static final Set<String> CONDITIONS =
      Stream.concat(Stream.of("Ready"), NetworkConditionReporter.TYPES.stream())
          .collect(Collectors.toSet());

  private ProxyNodeTrimmer() {}

  /** Returns a copy, because other informers of the process may share the object. */
  static Node trim(Node node) {
    ObjectMeta metadata = node.getMetadata();
    Node trimmed =
        new NodeBuilder()
            .withNewMetadata()
            .withName(metadata.getName())
            .withUid(metadata.getUid())
            .withResourceVersion(metadata.getResourceVersion())
            .withCreationTimestamp(metadata.getCreationTimestamp())
            .endMetadata()
            .build();
    trimmed.getMetadata().setLabels(only(LABELS, metadata.getLabels()));
    trimmed.getMetadata().setAnnotations(only(ANNOTATIONS, metadata.getAnnotations()));
    trimmed.setSpec(node.getSpec());
    if (node.getStatus() != null) {
      trimmed.setStatus(new NodeStatus());
      trimmed.getStatus().setAddresses(node.getStatus().getAddresses());
      trimmed.getStatus().setConditions(conditions(node.getStatus()));
    }
    return trimmed;
  }

  private static Map<String, String> only(Set<String> keys, Map<String, String> values) {
    return keys.stream()
        .filter(key -> values.get(key) != null)
        .collect(Collectors.toUnmodifiableMap(key -> key, values::get));
  }

  private static List<NodeCondition> conditions(NodeStatus status) {
    return status.getConditions().stream()
        .filter(Objects::nonNull)
        .filter(condition -> CONDITIONS.contains(condition.getType()))
        .toList();
  }
}
