package kontiki.orchestrator.compose.translate;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.compose.load.ComposeNode;

/** Collects warnings and errors, so that one run reports all of them. Not thread-safe. */
public final class Diagnostics {
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<String> errors = new LinkedHashSet<>();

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

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  public List<String> errors() {
    return List.copyOf(errors);
  }
}
