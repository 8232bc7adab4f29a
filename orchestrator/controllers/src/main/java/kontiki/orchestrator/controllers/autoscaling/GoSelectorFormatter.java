package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats label selectors as Go structs, as Kubernetes does in its messages about metrics. */
final class GoSelectorFormatter {
  private GoSelectorFormatter() {}

  static String of(@Nullable LabelSelector selector) {
    if (selector == null) {
      return "nil";
    }
    Map<String, String> labels =
        selector.getMatchLabels() == null ? Map.of() : new TreeMap<>(selector.getMatchLabels());
    List<LabelSelectorRequirement> rules =
        selector.getMatchExpressions() == null ? List.of() : selector.getMatchExpressions();
    return "&LabelSelector{MatchLabels:map[string]string{"
        + labels.entrySet().stream()
            .map(label -> label.getKey() + ": " + label.getValue() + ",")
            .collect(Collectors.joining())
        + "},MatchExpressions:[]LabelSelectorRequirement{"
        + rules.stream().map(GoSelectorFormatter::of).collect(Collectors.joining())
        + "},}";
  }

  private static String of(LabelSelectorRequirement rule) {
    List<String> values = rule.getValues() == null ? List.of() : rule.getValues();
    return "LabelSelectorRequirement{Key:%s,Operator:%s,Values:[%s],},"
        .formatted(rule.getKey(), rule.getOperator(), String.join(" ", values));
  }
}
