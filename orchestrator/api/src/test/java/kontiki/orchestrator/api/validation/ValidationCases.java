package kontiki.orchestrator.api.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.defaults.Defaults;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Parses files of invalid objects and the errors that Kubernetes reports for them. A line {@code =
 * {...}} is a valid base object, with ' in place of ". Each line below it is a change, such as
 * {@code spec.a[0].b='x' ; spec.c=null}, followed by the expected errors, indented and in order. An
 * error that ends in … is matched as a prefix. {@code OLD ->} before the change makes it an update,
 * and {@code OLD ~>} a status update. A line with ! marks a rule that Kontiki does not enforce.
 */
final class ValidationCases {
  private static final Pattern STEP = Pattern.compile("([A-Za-z]+)|\\[([0-9]+)]|\\['([^']*)']|\\.");

  /**
   * One change and its expected errors.
   *
   * @param enforced whether Kontiki reports the same errors as Kubernetes
   */
  record Case(String kind, String line, boolean enforced, JsonObject base, List<String> errors) {
    @Override
    public String toString() {
      return kind + ": " + line;
    }

    /** Returns the validation errors, excluding metadata validation. */
    List<String> actualErrors() {
      int arrow = Math.max(line.indexOf(" -> "), line.indexOf(" ~> "));
      JsonObject old = arrow < 0 ? null : changed(line.substring(0, arrow));
      JsonObject object = changed(arrow < 0 ? line : line.substring(arrow + 4));
      StructType type = type(object);
      List<FieldError> errors =
          old == null
              ? Validation.create(type, object)
              : line.startsWith(" ~> ", arrow)
                  ? Validation.status(type, object, old)
                  : Validation.update(type, object, old);
      return errors.stream().map(FieldError::text).toList();
    }

    private JsonObject changed(String changes) {
      JsonObject object = base.deepCopy();
      for (String change : changes.split(" ; ", -1)) {
        if (change.contains("=")) {
          int equal = change.indexOf('=');
          set(object, change.substring(0, equal).strip(), value(change.substring(equal + 1)));
        }
      }
      StructType type = type(object);
      return Defaults.apply(type, TypedReader.read(type, object));
    }

    boolean matches(List<String> found) {
      if (found.size() != errors.size()) {
        return false;
      }
      for (int i = 0; i < found.size(); i++) {
        String wanted = errors.get(i);
        boolean fits =
            wanted.endsWith("…")
                ? found.get(i).startsWith(wanted.substring(0, wanted.length() - 1))
                : found.get(i).equals(wanted);
        if (!fits) {
          return false;
        }
      }
      return true;
    }
  }

  private ValidationCases() {}

  private static StructType type(JsonObject object) {
    return BuiltinSchemas.forKind(object.string("apiVersion", ""), object.string("kind", ""));
  }

  static List<Case> read(String text) {
    List<Case> cases = new ArrayList<>();
    JsonObject base = new JsonObject();
    for (String line : text.lines().toList()) {
      if (line.startsWith("= ")) {
        base = Json.parseObject(line.substring(2).replace('\'', '"'));
        cases.add(new Case(base.string("kind", ""), "", true, base, new ArrayList<>()));
      } else if (line.startsWith("  ")) {
        cases.getLast().errors().add(line.strip());
      } else if (!line.isBlank() && !line.startsWith("#")) {
        boolean enforced = !line.startsWith("! ");
        String change = enforced ? line : line.substring(2);
        cases.add(
            new Case(base.string("kind", ""), change.strip(), enforced, base, new ArrayList<>()));
      }
    }
    return cases;
  }

  private static @Nullable Object value(String text) {
    return Json.parseObject("{\"v\":" + text.strip().replace('\'', '"') + "}").get("v");
  }

  /** Sets the value at a path, creating missing parents. */
  private static void set(JsonObject object, String path, @Nullable Object value) {
    List<Object> steps = new ArrayList<>();
    Matcher matcher = STEP.matcher(path);
    while (matcher.find()) {
      if (matcher.group(2) != null) {
        steps.add(Integer.valueOf(matcher.group(2)));
      } else if (!matcher.group().equals(".")) {
        steps.add(matcher.group(1) != null ? matcher.group(1) : matcher.group(3));
      }
    }
    Object at = object;
    for (int i = 0; i < steps.size(); i++) {
      boolean last = i == steps.size() - 1;
      boolean intoList = !last && steps.get(i + 1) instanceof Integer;
      if (steps.get(i) instanceof Integer index) {
        JsonArray list = (JsonArray) at;
        while (list.size() <= index) {
          list.append(new JsonObject());
        }
        if (last) {
          list.set(index, value);
        }
        at = list.get(index);
      } else {
        JsonObject fields = (JsonObject) at;
        String key = (String) steps.get(i);
        if (last && value == null) {
          fields.remove(key);
        } else if (last) {
          fields.put(key, value);
        } else {
          at = intoList ? fields.ensureList(key) : fields.ensureObject(key);
        }
      }
    }
  }
}
