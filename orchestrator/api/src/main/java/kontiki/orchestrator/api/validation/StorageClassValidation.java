package kontiki.orchestrator.api.validation;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates StorageClasses and VolumeAttributesClasses (kubernetes, pkg/apis/storage/validation).
 * Stateless.
 */
final class StorageClassValidation {
  private static final int PARAMETERS_MAX = 512;
  private static final int MAP_BYTES_MAX = 256 * 1024;

  private StorageClassValidation() {}

  static void storageClass(ValidatedObjectView type, @Nullable JsonObject old) {
    provisioner(type, "provisioner");
    parameters(type);
    if (!type.string("reclaimPolicy").isEmpty()) {
      type.oneOf("reclaimPolicy", List.of("Delete", "Retain"));
    }
    type.requireSupported("volumeBindingMode", List.of("Immediate", "WaitForFirstConsumer"));
    // Kubernetes reports an empty term as a duplicate.
    Set<Map<String, Set<String>>> terms = new HashSet<>(Set.of(Map.of()));
    for (ValidatedObjectView term : type.children("allowedTopologies")) {
      if (!terms.add(topologyTerm(term))) {
        term.duplicate("matchLabelExpressions", "");
      }
    }
    if (old != null) {
      forbidUpdates(type, old, List.of("parameters", "provisioner", "reclaimPolicy"));
      type.checkImmutable("volumeBindingMode", old);
    }
  }

  /** Validates a topology term, and returns its values by key. */
  private static Map<String, Set<String>> topologyTerm(ValidatedObjectView term) {
    Map<String, Set<String>> values = new HashMap<>();
    for (ValidatedObjectView expression : term.children("matchLabelExpressions")) {
      expression.requireStrings("values", "");
      ListValidation.uniqueStrings(expression, "values");
      LabelValidation.key(expression, "key");
      String key = expression.string("key");
      if (values.put(key, Set.copyOf(expression.strings("values"))) != null) {
        expression.duplicate("key", key);
      }
    }
    return values;
  }

  static void attributesClass(ValidatedObjectView type, @Nullable JsonObject old) {
    provisioner(type, "driverName");
    parameters(type);
    if (type.child("parameters").isEmpty()) {
      type.required("parameters", "must contain at least one key/value pair");
    }
    if (old != null) {
      forbidUpdates(type, old, List.of("driverName", "parameters"));
    }
  }

  private static void provisioner(ValidatedObjectView type, String name) {
    type.requireFormat(name, value -> Names.qualifiedName(value.toLowerCase(Locale.ROOT)));
  }

  private static void parameters(ValidatedObjectView type) {
    JsonObject parameters = type.child("parameters").fields();
    if (parameters.size() > PARAMETERS_MAX) {
      type.tooLong("parameters", PARAMETERS_MAX);
      return;
    }
    if (parameters.has("")) {
      type.invalid("parameters", "", "field can not be empty.");
    }
    mapSize(type, "parameters");
  }

  /** Checks the total size of the keys and values of a map that is passed to a driver. */
  static void mapSize(ValidatedObjectView part, String name) {
    JsonObject map = part.child(name).fields();
    long size = 0;
    for (String key : map.keys()) {
      size += (key + map.string(key, "")).getBytes(StandardCharsets.UTF_8).length;
    }
    if (size > MAP_BYTES_MAX) {
      part.tooLarge(name, size, MAP_BYTES_MAX);
    }
  }

  private static void forbidUpdates(ValidatedObjectView type, JsonObject old, List<String> names) {
    for (String name : names) {
      if (!Objects.equals(type.value(name), old.get(name))) {
        type.forbidden(name, "updates to " + name + " are forbidden.");
      }
    }
  }
}
