package kontiki.orchestrator.apiserver.admission.podsecurity;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.jspecify.annotations.Nullable;

/**
 * The Pod Security policies set by a namespace's labels
 * (https://kubernetes.io/docs/concepts/security/pod-security-admission/#pod-security-admission-labels-for-namespaces).
 * An invalid level means restricted for enforce, and privileged for audit and warn. Pure.
 *
 * @param errors the label validation errors
 */
record NamespacePolicies(Policy enforce, Policy audit, Policy warn, List<FieldError> errors) {
  private static final String PREFIX = "pod-security.kubernetes.io/";
  private static final Pattern VERSION = Pattern.compile("v1\\.(0|[1-9][0-9]{0,4})");

  NamespacePolicies {
    errors = List.copyOf(errors);
  }

  static NamespacePolicies of(JsonObject namespace) {
    JsonObject labels = namespace.objectAt("metadata", "labels");
    if (labels == null) {
      return new NamespacePolicies(Policy.FREE, Policy.FREE, Policy.FREE, List.of());
    }
    Labels read = new Labels(labels, new ArrayList<>());
    Policy enforce = read.policy("enforce", Level.RESTRICTED);
    Policy audit = read.policy("audit", Level.PRIVILEGED);
    Policy warn = read.policy("warn", Level.PRIVILEGED);
    boolean enforced = labels.has(PREFIX + "enforce") && read.level("enforce") != null;
    if (enforced && !labels.has(PREFIX + "warn")) {
      // Warn defaults to the enforce level, so users are warned about workloads whose pods would be
      // rejected.
      boolean versioned = labels.has(PREFIX + "warn-version");
      warn = new Policy(enforce.level(), versioned ? warn.minor() : enforce.minor());
    }
    return new NamespacePolicies(enforce, audit, warn, read.errors());
  }

  private record Labels(JsonObject labels, List<FieldError> errors) {

    Policy policy(String mode, Level ifWrong) {
      Level level = Level.PRIVILEGED;
      String text = labels.string(PREFIX + mode);
      if (text != null) {
        Level found = level(mode);
        level = found == null ? ifWrong : found;
        if (found == null) {
          wrong(mode, text, "must be one of privileged, baseline, restricted");
        }
      }
      return new Policy(level, version(mode + "-version"));
    }

    @Nullable Level level(String mode) {
      String text = labels.string(PREFIX + mode, "");
      for (Level level : Level.values()) {
        if (level.text().equals(text)) {
          return level;
        }
      }
      return null;
    }

    private int version(String label) {
      String text = labels.string(PREFIX + label);
      if (text == null || text.equals("latest")) {
        return Policy.LATEST;
      }
      if (!VERSION.matcher(text).matches()) {
        wrong(label, text, "must be \"latest\" or \"v1.x\"");
        return Policy.LATEST;
      }
      return Integer.parseInt(text.substring("v1.".length()));
    }

    private void wrong(String label, String value, String detail) {
      errors.add(FieldError.invalid("metadata.labels[" + PREFIX + label + "]", value, detail));
    }
  }
}
