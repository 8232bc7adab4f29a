package kontiki.node.kubelet.settings;

import io.fabric8.kubernetes.api.model.Taint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.KubeletLabelPolicy;
import kontiki.orchestrator.api.value.Names;

/**
 * How the kubelet creates its Node.
 *
 * @param registerNode whether it does; otherwise it waits for the Node to exist
 */
public record RegistrationSettings(
    boolean registerNode, Map<String, String> labels, List<Taint> taints) {
  private static final String LABELS = "--node-labels";
  private static final String TAINTS = "registerWithTaints";
  private static final List<String> EFFECTS =
      List.of("NoSchedule", "PreferNoSchedule", "NoExecute");

  static RegistrationSettings of(ConfigFields fields) {
    return new RegistrationSettings(fields.bool("registerNode"), labels(fields), taints(fields));
  }

  private static Map<String, String> labels(ConfigFields fields) {
    Map<String, String> labels = new LinkedHashMap<>();
    fields
        .values()
        .objectOrEmpty(LABELS)
        .forEach((key, value) -> {
          check(LABELS, key, String.valueOf(value));
          if (!KubeletLabelPolicy.isAllowed(key)) {
            throw new IllegalArgumentException(
                LABELS
                    + ": a node may not give itself the label "
                    + key
                    + ": use your own prefix or node.kubernetes.io, or run 'kontiki ctl label node'"
                    + " later");
          }
          labels.put(key, String.valueOf(value));
        });
    return labels;
  }

  /** Of several taints with the same key and effect, the last one wins. */
  private static List<Taint> taints(ConfigFields fields) {
    List<JsonObject> given = fields.values().objects(TAINTS);
    if (given.size() != fields.texts(TAINTS).size()) {
      throw fields.invalid(TAINTS, "a list of maps with key, value and effect");
    }
    List<Taint> taints = new ArrayList<>();
    for (JsonObject taint : given) {
      String key = taint.string("key", "");
      String value = Objects.toString(taint.get("value"), "");
      String effect = taint.string("effect", "");
      check(TAINTS, key, value);
      if (!EFFECTS.contains(effect)) {
        throw new IllegalArgumentException(
            "%s: the taint %s needs one of the effects %s, as in %2$s:NoSchedule"
                .formatted(TAINTS, key, String.join(", ", EFFECTS)));
      }
      taints.removeIf(other -> other.getKey().equals(key) && other.getEffect().equals(effect));
      taints.add(new Taint(effect, key, null, value.isEmpty() ? null : value));
    }
    return List.copyOf(taints);
  }

  private static void check(String setting, String key, String value) {
    List<String> problems = new ArrayList<>(Names.qualifiedName(key));
    problems.addAll(Names.labelValue(value));
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(
          "%s: \"%s=%s\" is not valid: %s".formatted(setting, key, value, problems.getFirst()));
    }
  }

  /** Converts {@code KEY[=VALUE]:EFFECT} to the form of a file, without validating it. */
  static JsonObject parseTaint(String text) {
    String[] parts = text.split(":", 2);
    String[] pair = parts[0].split("=", 2);
    return JsonObject.of("key", pair[0], "effect", parts.length == 2 ? parts[1] : "")
        .putUnlessNull("value", pair.length == 2 ? pair[1] : null);
  }

  /** Converts a taint in a file to the form of the flag. */
  public static String formatTaint(JsonObject taint) {
    String value = Objects.toString(taint.get("value"), "");
    return taint.string("key", "")
        + (value.isEmpty() ? "" : "=" + value)
        + ":"
        + taint.string("effect", "");
  }
}
