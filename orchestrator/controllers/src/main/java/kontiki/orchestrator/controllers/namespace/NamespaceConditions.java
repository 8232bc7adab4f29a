package kontiki.orchestrator.controllers.namespace;

import io.fabric8.kubernetes.api.model.NamespaceCondition;
import io.fabric8.kubernetes.api.model.NamespaceConditionBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.Timestamps;

/** Builds a terminating namespace's conditions, with Kubernetes' reasons and messages. Pure. */
final class NamespaceConditions {
  private NamespaceConditions() {}

  static List<NamespaceCondition> of(
      List<NamespaceCondition> old,
      Map<String, Integer> remaining,
      Map<String, Integer> finalizers,
      List<String> failures,
      Optional<String> discoveryFailure,
      Instant now) {
    return List.of(
        condition(
            old,
            "NamespaceDeletionDiscoveryFailure",
            discoveryFailure.isPresent(),
            discoveryFailure.isPresent() ? "DiscoveryFailed" : "ResourcesDiscovered",
            discoveryFailure.orElse("All resources successfully discovered"),
            now),
        // Discovery yields groups and versions separately, so there is nothing that can fail to
        // parse.
        condition(
            old,
            "NamespaceDeletionGroupVersionParsingFailure",
            false,
            "ParsedGroupVersions",
            "All legacy kube types successfully parsed",
            now),
        condition(
            old,
            "NamespaceDeletionContentFailure",
            !failures.isEmpty(),
            failures.isEmpty() ? "ContentDeleted" : "ContentDeletionFailed",
            failures.isEmpty()
                ? "All content successfully deleted, may be waiting on finalization"
                : "Failed to delete all resource types, %d remaining: %s"
                    .formatted(failures.size(), String.join(", ", failures)),
            now),
        condition(
            old,
            "NamespaceContentRemaining",
            !remaining.isEmpty(),
            remaining.isEmpty() ? "ContentRemoved" : "SomeResourcesRemain",
            remaining.isEmpty()
                ? "All content successfully removed"
                : "Some resources are remaining: "
                    + join(remaining, "%s has %d resource instances"),
            now),
        condition(
            old,
            "NamespaceFinalizersRemaining",
            !finalizers.isEmpty(),
            finalizers.isEmpty() ? "ContentHasNoFinalizers" : "SomeFinalizersRemain",
            finalizers.isEmpty()
                ? "All content-preserving finalizers finished"
                : "Some content in the namespace has finalizers remaining: "
                    + join(finalizers, "%s in %d resource instances"),
            now));
  }

  private static String join(Map<String, Integer> counts, String format) {
    return counts.entrySet().stream()
        .map(e -> format.formatted(e.getKey(), e.getValue()))
        .collect(Collectors.joining(", "));
  }

  private static NamespaceCondition condition(
      List<NamespaceCondition> old,
      String type,
      boolean isTrue,
      String reason,
      String message,
      Instant now) {
    String status = isTrue ? "True" : "False";
    String since =
        old.stream()
            .filter(c -> type.equals(c.getType()) && status.equals(c.getStatus()))
            .map(NamespaceCondition::getLastTransitionTime)
            .findFirst()
            .orElse(Timestamps.format(now));
    return new NamespaceConditionBuilder()
        .withType(type)
        .withStatus(status)
        .withReason(reason)
        .withMessage(message)
        .withLastTransitionTime(since)
        .build();
  }
}
