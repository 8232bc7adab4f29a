package kontiki.orchestrator.compose.translate;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.compose.load.ComposeNode;

/** Collects warnings and errors, so that one run reports all of them. Not thread-safe. */
public final class Diagnostics {
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<String> errors = new LinkedHashSet<>();
  private final Map<String, String> restrictions = new LinkedHashMap<>();

  void warn(ComposeNode node, String message) {
    warnings.add(node.location().format(message));
  }

  /** Warns that a key is ignored, if it is set. */
  void ignore(ComposeNode node, String reason) {
    if (node.isSet()) {
      warn(node, "ignored: " + reason);
    }
  }

  void refuse(ComposeNode node, String advice) {
    errors.add(node.location().format("not supported: " + advice));
  }

  /**
   * Records a restriction that cannot be enforced, under the name by which the user can skip it.
   */
  void refuseUnlessSkipped(ComposeNode node, String name, String reason) {
    restrictions.putIfAbsent(name, node.location().format(reason));
  }

  /** Returns why each restriction cannot be enforced, by its name. */
  public Map<String, String> restrictions() {
    return new LinkedHashMap<>(restrictions);
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  public List<String> errors() {
    return List.copyOf(errors);
  }
}
