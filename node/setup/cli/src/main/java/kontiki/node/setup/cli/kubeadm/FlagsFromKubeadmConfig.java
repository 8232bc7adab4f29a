package kontiki.node.setup.cli.kubeadm;

import java.util.ArrayList;
import java.util.List;

/**
 * A configuration file translated into a command's flags. Filled in by {@link KubeadmFile}.
 *
 * @param flags the flags for the supported fields
 * @param ignored kubeadm fields that Kontiki ignores
 * @param unknown fields that kubeadm does not have either
 */
public record FlagsFromKubeadmConfig(List<Flag> flags, List<String> ignored, List<String> unknown) {
  /**
   * A command-line flag.
   *
   * @param name empty for a positional argument
   * @param value empty for a flag without a value
   */
  public record Flag(String name, String value) {
    /** Returns the flag as command-line arguments. */
    public List<String> arguments() {
      if (name.isEmpty()) {
        return List.of(value);
      }
      return List.of(value.isEmpty() ? name : name + "=" + value);
    }

    /** Omits the value, which may be secret. */
    @Override
    public String toString() {
      return name;
    }
  }

  FlagsFromKubeadmConfig() {
    this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  }
}
