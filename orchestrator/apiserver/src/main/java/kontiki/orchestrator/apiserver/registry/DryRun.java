package kontiki.orchestrator.apiserver.registry;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/** Parses the dryRun option. Rejects a misspelling, since ignoring it would apply the change. */
public final class DryRun {
  private static final Pattern SIMILAR_NAME = Pattern.compile("(?i)dry[-_]?run");

  private DryRun() {}

  /**
   * Returns whether the option's values request a dry run.
   *
   * @param optionsKind the kind to name in errors, such as {@code DeleteOptions}
   */
  public static boolean isRequested(String optionsKind, List<String> values) {
    if (!values.stream().allMatch("All"::equals)) {
      FieldError error =
          new FieldError(
              FieldError.Type.NOT_SUPPORTED, "dryRun", values, "supported values: \"All\"");
      throw ApiErrors.invalid("meta.k8s.io", optionsKind, "", List.of(error));
    }
    return !values.isEmpty();
  }

  /** Rejects an option whose name is a near miss of dryRun. */
  public static void checkNames(Collection<String> names) {
    for (String name : names) {
      if (!name.equals("dryRun") && SIMILAR_NAME.matcher(name).matches()) {
        throw ApiErrors.badRequest("unknown option \"" + name + "\": use dryRun=All for a dry run");
      }
    }
  }
}
