package kontiki.node.kubelet.settings;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a setting from its flag, then from the configuration files, then from the flag's
 * default.
 *
 * @param isFlagSet whether a flag was given on the command line
 * @param fields the fields of the files; each is removed when it is read
 */
public record KubeletSettingResolver(Predicate<String> isFlagSet, JsonObject fields) {
  /** Resolves a single value, given the flag's value or its default. */
  public String text(String flag, String value, String... field) {
    Object fromFile = take(field);
    return isFlagSet.test(flag) || fromFile == null ? value : fromFile.toString();
  }

  public List<String> texts(String flag, List<String> value, String... field) {
    Object fromFile = take(field);
    if (isFlagSet.test(flag) || !(fromFile instanceof List<?> items)) {
      return value;
    }
    List<String> texts = new ArrayList<>();
    items.forEach(item -> texts.add(String.valueOf(item)));
    return texts;
  }

  /** Removes and returns a field. Also removes parent objects that become empty. */
  private @Nullable Object take(String... field) {
    if (field.length == 1) {
      return fields.remove(field[0]);
    }
    JsonObject inner = fields.object(field[0]);
    if (inner == null) {
      return null;
    }
    Object value =
        new KubeletSettingResolver(isFlagSet, inner)
            .take(Arrays.copyOfRange(field, 1, field.length));
    if (inner.isEmpty()) {
      fields.remove(field[0]);
    }
    return value;
  }
}
