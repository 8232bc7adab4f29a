package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Adds a new pod's {@code matchLabelKeys} and {@code mismatchLabelKeys} to the selectors of its pod
 * affinity terms (KEP-3633) and topology spread constraints (KEP-3243). Pure.
 */
final class MatchLabelKeys {
  private MatchLabelKeys() {}

  static void mergeIntoSelectors(JsonObject pod) {
    JsonObject labels = ObjectMetadataAccessor.of(pod).objectOrEmpty("labels");
    JsonObject spec = pod.ensureObject("spec");
    List<JsonObject> terms = new ArrayList<>(spec.objects("topologySpreadConstraints"));
    for (String kind : List.of("podAffinity", "podAntiAffinity")) {
      JsonObject affinity = spec.objectOrEmpty("affinity").objectOrEmpty(kind);
      terms.addAll(affinity.objects("requiredDuringSchedulingIgnoredDuringExecution"));
      for (JsonObject weighted :
          affinity.objects("preferredDuringSchedulingIgnoredDuringExecution")) {
        terms.add(weighted.objectOrEmpty("podAffinityTerm"));
      }
    }
    for (JsonObject term : terms) {
      merge(term, "matchLabelKeys", "In", labels);
      merge(term, "mismatchLabelKeys", "NotIn", labels);
    }
  }

  private static void merge(JsonObject term, String field, String operator, JsonObject labels) {
    JsonObject selector = term.object("labelSelector");
    for (String key : term.strings(field)) {
      String value = labels.string(key);
      if (selector != null && value != null) {
        selector
            .ensureList("matchExpressions")
            .append(JsonObject.of("key", key, "operator", operator, "values", JsonArray.of(value)));
      }
    }
  }
}
