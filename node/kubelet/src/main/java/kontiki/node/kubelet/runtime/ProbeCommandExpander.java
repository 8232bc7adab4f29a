package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Container;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Expands {@code $(NAME)} in exec probes. As in Kubernetes, only literal env values are used. */
public final class ProbeCommandExpander {
  /** Limited because each of a pod's probes holds its command in memory while it runs. */
  private static final int MAX_LENGTH = 64 << 10;

  private static final String TOO_LONG =
      "the probe's command is longer than %d KiB: move it into a script"
          .formatted(MAX_LENGTH >> 10);

  private ProbeCommandExpander() {}

  /**
   * Returns the command to run.
   *
   * @throws ContainerConfigException if it is too long
   */
  public static List<String> expand(Container container, List<String> command) {
    Map<String, String> values = new HashMap<>();
    container
        .getEnv()
        .forEach(one -> values.put(one.getName(), Objects.requireNonNullElse(one.getValue(), "")));
    return PodSetupHeapLimiter.runSmall(
        TOO_LONG,
        budget -> {
          List<String> expanded = new ArrayList<>();
          long length = 0;
          for (String argument : command) {
            expanded.add(VariableExpander.expand(argument, values::get, budget));
            length += expanded.getLast().length() + 1;
            if (length > MAX_LENGTH) {
              throw new ContainerConfigException(TOO_LONG);
            }
          }
          return expanded;
        });
  }
}
