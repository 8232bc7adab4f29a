package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates labels and label selectors. Stateless. */
final class LabelValidation {
  private static final Pattern HTTP_PATH = Pattern.compile("[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+");

  private LabelValidation() {}

  /** Validates the label map in the given field. */
  static void labels(ValidatedObjectView part, String name) {
    JsonObject labels = part.fields().object(name);
    for (int i = 0; labels != null && i < labels.size(); i++) {
      String key = labels.keyAt(i);
      part.addInvalid(name, key, Names.qualifiedName(key));
      String value = labels.valueAt(i) instanceof String text ? text : "";
      part.addInvalid(name, value, Names.labelValue(value));
    }
  }

  /** Validates a label selector (matchLabels and matchExpressions) if the field is set. */
  static void selector(ValidatedObjectView part, String name) {
    part.ifSet(name, LabelValidation::selector);
  }

  static void selector(ValidatedObjectView selector) {
    labels(selector, "matchLabels");
    for (ValidatedObjectView expression : selector.children("matchExpressions")) {
      operator(expression);
      key(expression, "key");
      values(expression);
    }
  }

  /** Validates the operator of a selector requirement, and whether it has values to match. */
  static void operator(ValidatedObjectView expression) {
    List<String> values = expression.strings("values");
    switch (expression.string("operator")) {
      case "In", "NotIn" -> {
        if (values.isEmpty()) {
          expression.required("values", "must be specified when `operator` is 'In' or 'NotIn'");
        }
      }
      case "Exists", "DoesNotExist" -> {
        if (!values.isEmpty()) {
          expression.forbidden(
              "values", "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
        }
      }
      default ->
          expression.invalid(
              "operator", expression.string("operator"), "not a valid selector operator");
    }
  }

  /** Validates a label key. An empty key is invalid. */
  static void key(ValidatedObjectView part, String name) {
    part.addInvalid(name, part.string(name), Names.qualifiedName(part.string(name)));
  }

  /** Checks that each value of a selector requirement is a valid label value. */
  static void values(ValidatedObjectView expression) {
    expression.checkEachFormat("values", Names::labelValue);
  }

  static boolean isEmpty(@Nullable JsonObject selector) {
    return selector == null
        || selector.objects("matchExpressions").isEmpty()
            && (selector.object("matchLabels") == null
                || selector.ensureObject("matchLabels").isEmpty());
  }

  /** Validates a required name such as {@code acme.io/foo}. */
  static void domainPrefixedPath(ValidatedObjectView part, String name) {
    if (!part.requireNonEmpty(name)) {
      return;
    }
    String[] segments = part.string(name).split("/", 2);
    if (segments.length != 2 || segments[0].isEmpty() || segments[1].isEmpty()) {
      part.invalid(name, "must be a domain-prefixed path (such as \"acme.io/foo\")");
      return;
    }
    part.addInvalid(name, segments[0], Names.dnsSubdomain(segments[0]));
    if (!HTTP_PATH.matcher(segments[1]).matches()) {
      part.invalid(
          name, segments[1], "Invalid path (regex used for validation is '" + HTTP_PATH + "')");
    }
  }
}
