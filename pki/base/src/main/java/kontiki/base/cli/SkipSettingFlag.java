package kontiki.base.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/**
 * The flag of a command that stops if it cannot enforce a setting which may restrict access
 * (docs/decisions/0096-restrictions.md).
 */
public final class SkipSettingFlag {
  public static final String NAME = "--skip-setting";

  @Option(
      names = NAME,
      paramLabel = "NAME",
      split = ",",
      description =
          "Continue although this setting, which may restrict access, cannot be enforced. Use the"
              + " name in the error message. Repeatable.")
  private List<String> names = new ArrayList<>();

  public List<String> names() {
    return List.copyOf(names);
  }

  /**
   * Returns an error message for the settings that are not skipped, if there are any.
   *
   * @param refused the reason why each setting cannot be enforced, by the setting's name
   * @param warnings receives a message for each skipped setting
   */
  public Optional<String> check(Map<String, String> refused, Consumer<String> warnings) {
    List<String> remaining = new ArrayList<>();
    StringBuilder message = new StringBuilder();
    refused.forEach((name, reason) -> {
      if (names.contains(name)) {
        warnings.accept(name + " is not enforced, because of " + NAME + ": " + reason);
      } else {
        remaining.add(name);
        message.append(name).append(" cannot be enforced: ").append(reason).append(". ");
      }
    });
    return remaining.isEmpty() ? Optional.empty() : Optional.of(message + advice(remaining));
  }

  private static String advice(Collection<String> remaining) {
    return "A setting that may restrict access is not dropped unless you say so. Correct it, or add"
        + " "
        + NAME
        + "="
        + String.join(",", remaining);
  }
}
