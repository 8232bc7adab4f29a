package kontiki.node.setup.spec;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** How the components of a development cluster are grouped into processes. */
public enum ProcessMode {
  /** The control plane components share one process, and each node's components share another. */
  SHARED,
  /** One process per component. */
  SEPARATE,
  /** The cluster predates this option; its running components are separate processes. */
  UNSPECIFIED;

  /** Returns the value used in flags and files; empty if the mode is unspecified. */
  public Optional<String> flagValue() {
    return this == UNSPECIFIED ? Optional.empty() : Optional.of(name().toLowerCase(Locale.ROOT));
  }

  /** Parses a flag value (empty means unspecified). Throws IllegalArgumentException if unknown. */
  public static ProcessMode of(String value) {
    return Arrays.stream(values())
        .filter(one -> one.flagValue().orElse("").equals(value))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "processes must be shared or separate, not '" + value + "'"));
  }
}
