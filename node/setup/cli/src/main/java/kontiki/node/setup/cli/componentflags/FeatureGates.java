package kontiki.node.setup.cli.componentflags;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Checks {@code --feature-gates} against the fixed states in feature-gates.txt. */
final class FeatureGates {
  static final String FLAG = "--feature-gates";

  private FeatureGates() {}

  /**
   * Returns the warnings for a comma-separated list of gates.
   *
   * @throws IllegalArgumentException if a gate is unknown, or differs from its fixed state
   */
  static List<String> check(String list) {
    Map<String, String> states = new HashMap<>();
    Map<String, List<String>> groups = GroupedWords.read("feature-gates.txt");
    List<String> lenient = Objects.requireNonNull(groups.remove("lenient"));
    groups.forEach((state, gates) -> gates.forEach(gate -> states.put(gate, state)));
    List<String> warnings = new ArrayList<>();
    for (String entry : list.split(",", -1)) {
      if (entry.isBlank()) {
        continue;
      }
      String[] parts = entry.strip().replaceFirst("^(kube)?:", "").split("=", 2);
      String gate = parts[0].strip();
      String state = states.get(gate);
      if (state == null) {
        throw new IllegalArgumentException(FLAG + ": unrecognized feature gate: " + gate);
      }
      boolean enabled =
          KubernetesFlagPreprocessor.parseBoolean(
              FLAG + ": " + gate, parts.length == 1 ? "" : parts[1].strip());
      if (state.equals("ignored")) {
        warnings.add(FLAG + ": " + gate + " has no effect: Kontiki has no such switch");
      } else if (enabled != state.equals("on")) {
        String reason = "the feature is always " + state + " in Kontiki";
        if (!lenient.contains(gate)) {
          throw new IllegalArgumentException(
              "%s: %s=%s is not supported: %s".formatted(FLAG, gate, enabled, reason));
        }
        warnings.add(FLAG + ": " + gate + " has no effect: " + reason);
      }
    }
    return warnings;
  }
}
