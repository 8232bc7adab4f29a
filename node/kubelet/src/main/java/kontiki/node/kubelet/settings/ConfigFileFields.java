package kontiki.node.kubelet.settings;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a KubeletConfiguration, sorted into those that take effect and those that do not.
 * Fields that are unset, or that match what Kontiki does anyway, are in neither.
 *
 * @param implemented values by the path of their field
 * @param ignored warnings by the path of their field; they never quote the value of a field that is
 *     not implemented, which may be secret
 * @param refused reasons by the path of a field that has no effect, and is unknown or restricts
 *     access
 */
public record ConfigFileFields(
    JsonObject implemented, Map<String, String> ignored, Map<String, String> refused) {
  private static final List<String> ZERO_VALUES = List.of("", "0", "0s");

  /** Sorts the fields. Invalid values are ignored where the table allows it, and otherwise kept. */
  public static ConfigFileFields of(JsonObject document) {
    ConfigFileFields fields = unvalidated(document);
    for (String path : List.copyOf(fields.implemented.keys())) {
      if (KubeletSetting.ofField(path).orElseThrow().toleratesInvalid()) {
        try {
          JsonObject only = JsonObject.of(path, fields.implemented.get(path));
          var _ = KubeletSettings.parse(ConfigFields.withDefaults(only));
        } catch (IllegalArgumentException invalid) {
          fields.implemented.remove(path);
          fields.ignored.put(path, invalid.getMessage() + "; the default applies");
        }
      }
    }
    return fields;
  }

  static ConfigFileFields unvalidated(JsonObject document) {
    ConfigFileFields fields =
        new ConfigFileFields(new JsonObject(), new LinkedHashMap<>(), new LinkedHashMap<>());
    fields.addAll("", document);
    return fields;
  }

  private void addAll(String prefix, JsonObject object) {
    object.forEach((name, value) -> {
      if (value != null) {
        add(prefix + name, value);
      }
    });
  }

  private void add(String path, Object value) {
    Optional<KubeletSetting> found = KubeletSetting.ofField(path);
    if (found.isPresent()) {
      add(found.get(), value);
    } else if (KubeletSetting.ALL.stream().noneMatch(row -> row.field().startsWith(path + "."))) {
      refused.put(path, "it is not a field of KubeletConfiguration; check the spelling");
    } else if (value instanceof JsonObject inner) {
      addAll(path + ".", inner);
    } else {
      refused.put(path, "it must be a map");
    }
  }

  private void add(KubeletSetting row, Object value) {
    if (row.isImplemented()) {
      if (!row.zeroIsDefault() || !ZERO_VALUES.contains(value.toString())) {
        implemented.put(row.field(), value);
      }
    } else if (!isUnset(value) && row.values().stream().noneMatch(one -> isSame(one, value))) {
      if (row.group().status() == KubeletSetting.Status.REFUSED) {
        refused.put(row.field(), row.group().text());
      } else if (row.field().equals("featureGates") && value instanceof JsonObject gates) {
        gates.forEach(this::addFeatureGate);
      } else {
        ignored.put(row.field(), row.field() + " has no effect: " + row.group().text());
      }
    }
  }

  /** Disabling a feature can be a way to close its endpoint or to deny it to pods. */
  private void addFeatureGate(String gate, @Nullable Object enabled) {
    String name = "featureGates." + gate;
    if (Boolean.TRUE.equals(enabled)) {
      ignored.put(name, name + " has no effect: features cannot be switched");
    } else {
      refused.put(name, "features cannot be disabled");
    }
  }

  /** kubeadm writes these values for fields that are not set. */
  private static boolean isUnset(Object value) {
    return switch (value) {
      case JsonObject object -> object.isEmpty();
      case List<?> list -> list.isEmpty();
      default -> value.equals("") || value.equals("0s");
    };
  }

  private static boolean isSame(String expected, Object value) {
    Long nanos = GoDurationParser.parseNanos(expected);
    return expected.equals(value.toString())
        || (nanos != null && nanos.equals(GoDurationParser.parseNanos(value.toString())));
  }
}
