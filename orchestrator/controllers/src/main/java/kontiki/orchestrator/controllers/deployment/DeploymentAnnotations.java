package kontiki.orchestrator.controllers.deployment;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The annotations that record the revision history of Deployments and their ReplicaSets. */
final class DeploymentAnnotations {
  static final String REVISION = "deployment.kubernetes.io/revision";
  static final String REVISION_HISTORY = "deployment.kubernetes.io/revision-history";
  static final String DESIRED_REPLICAS = "deployment.kubernetes.io/desired-replicas";
  static final String MAX_REPLICAS = "deployment.kubernetes.io/max-replicas";

  private static final int MAX_HISTORY_LENGTH = 2000;
  private static final Set<String> NOT_COPIED =
      Set.of(
          "kubectl.kubernetes.io/last-applied-configuration",
          REVISION,
          REVISION_HISTORY,
          DESIRED_REPLICAS,
          MAX_REPLICAS,
          "deprecated.deployment.rollback.to");

  private DeploymentAnnotations() {}

  static long revision(HasMetadata object) {
    return revision(annotations(object));
  }

  static long revision(Map<String, String> annotations) {
    String text = annotations.getOrDefault(REVISION, "");
    return text.matches("[0-9]{1,18}|[0-8][0-9]{18}") ? Long.parseLong(text) : 0;
  }

  static int parseInt(@Nullable String text, int fallback) {
    return text != null && text.matches("[0-9]{1,10}")
        ? RolloutCalculator.clamp(Long.parseLong(text))
        : fallback;
  }

  /** Returns the annotations for the new ReplicaSet: the Deployment's own plus the revision. */
  static Map<String, String> forNewReplicaSet(
      Deployment deployment, @Nullable ReplicaSet set, long revision) {
    Map<String, String> out = new LinkedHashMap<>(set == null ? Map.of() : annotations(set));
    annotations(deployment)
        .forEach((key, value) -> {
          if (!NOT_COPIED.contains(key)) {
            out.put(key, value);
          }
        });
    long before = set == null ? 0 : revision(set);
    if (before < revision) {
      out.put(REVISION, Long.toString(revision));
      if (before > 0) {
        String history = out.getOrDefault(REVISION_HISTORY, "");
        String longer = history.isEmpty() ? "" + before : history + "," + before;
        if (longer.length() > MAX_HISTORY_LENGTH) {
          longer =
              longer.substring(longer.indexOf(',', longer.length() - MAX_HISTORY_LENGTH - 1) + 1);
        }
        out.put(REVISION_HISTORY, longer);
      }
    }
    return out;
  }

  /** Adds the desired and maximum replica counts, which proportional scaling uses. */
  static Map<String, String> withReplicaCounts(
      Map<String, String> annotations, int desired, int max) {
    Map<String, String> out = new LinkedHashMap<>(annotations);
    out.put(DESIRED_REPLICAS, Integer.toString(desired));
    out.put(MAX_REPLICAS, Integer.toString(max));
    return out;
  }
}
