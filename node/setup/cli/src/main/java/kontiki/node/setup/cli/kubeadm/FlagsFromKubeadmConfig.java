package kontiki.node.setup.cli.kubeadm;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A configuration file translated into a command's flags. Filled in by {@link KubeadmFile}.
 *
 * @param flags the flags for the supported fields
 * @param ignored kubeadm fields that Kontiki ignores, and that do not restrict access
 * @param refused reasons by the name of a field that is dropped, and is unknown or may restrict
 *     access
 */
public record FlagsFromKubeadmConfig(
    List<Flag> flags, List<String> ignored, Map<String, String> refused) {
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
    this(new ArrayList<>(), new ArrayList<>(), new LinkedHashMap<>());
  }
}
