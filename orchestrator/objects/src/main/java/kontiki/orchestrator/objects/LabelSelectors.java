package kontiki.orchestrator.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Matches labels against a {@code metav1.LabelSelector}. A null selector matches nothing, and an
 * empty one matches everything.
 */
public final class LabelSelectors {
  private LabelSelectors() {}

  public static boolean matches(@Nullable LabelSelector selector, HasMetadata object) {
    return matches(selector, labels(object));
  }

  public static boolean matches(@Nullable LabelSelector selector, Map<String, String> labels) {
    if (selector == null) {
      return false;
    }
    if (selector.getMatchLabels() != null && !matches(selector.getMatchLabels(), labels)) {
      return false;
    }
    return selector.getMatchExpressions() == null
        || selector.getMatchExpressions().stream().allMatch(e -> matches(e, labels));
  }

  /** Returns whether the labels contain every required key-value pair. */
  public static boolean matches(Map<String, String> required, Map<String, String> labels) {
    for (Map.Entry<String, String> pair : required.entrySet()) {
      if (!Objects.requireNonNullElse(pair.getValue(), "").equals(labels.get(pair.getKey()))) {
        return false;
      }
    }
    return true;
  }

  /** Returns the labels of an object, never null. */
  public static Map<String, String> labels(HasMetadata object) {
    return labels(object.getMetadata());
  }

  /** Returns the labels in the metadata, never null. */
  public static Map<String, String> labels(@Nullable ObjectMeta meta) {
    Map<String, String> labels = meta == null ? null : meta.getLabels();
    return labels == null ? Map.of() : labels;
  }

  /** Returns whether a selector is null or has no requirements. */
  public static boolean isEmpty(@Nullable LabelSelector selector) {
    return selector == null
        || ((selector.getMatchLabels() == null || selector.getMatchLabels().isEmpty())
            && (selector.getMatchExpressions() == null
                || selector.getMatchExpressions().isEmpty()));
  }

  private static boolean matches(LabelSelectorRequirement requirement, Map<String, String> labels) {
    String value = labels.get(Objects.requireNonNullElse(requirement.getKey(), ""));
    List<String> values = requirement.getValues() == null ? List.of() : requirement.getValues();
    return switch (requirement.getOperator()) {
      case "In" -> value != null && values.contains(value);
      case "NotIn" -> value == null || !values.contains(value);
      case "Exists" -> value != null;
      case "DoesNotExist" -> value == null;
      case null, default -> false;
    };
  }
}
