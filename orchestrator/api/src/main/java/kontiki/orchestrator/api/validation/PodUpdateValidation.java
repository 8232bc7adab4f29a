package kontiki.orchestrator.api.validation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Difference;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Validates updates to an existing pod. Stateless. */
final class PodUpdateValidation {
  private static final String CHANGEABLE =
      "pod updates may not change fields other than"
          + " `spec.containers[*].image`,`spec.initContainers[*].image`,"
          + "`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing"
          + " tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was"
          + " previously negative)";

  private static final int MOST_DIFFERENCES_SHOWN = 20;

  private PodUpdateValidation() {}

  static void check(Part pod, JsonObject old) {
    Part spec = pod.part("spec");
    JsonObject before = Validation.part(old, "spec");
    for (String list : List.of("containers", "initContainers")) {
      if (spec.parts(list).size() != before.objects(list).size()) {
        spec.forbidden(list, "pod updates may not add or remove containers");
        return;
      }
    }
    if (!deadline(spec, before.integer("activeDeadlineSeconds"))) {
      return;
    }
    tolerations(spec, before);
    gates(spec, before);
    JsonObject same = spec.fields().deepCopy();
    restoreChangeable(same, before);
    if (!before.objects("schedulingGates").isEmpty()) {
      whereGated(spec, same, before);
    }
    if (!same.equals(before)) {
      String shown =
          Difference.between("spec", before, same).stream()
              .limit(MOST_DIFFERENCES_SHOWN)
              .map(Difference::lines)
              .collect(Collectors.joining());
      pod.forbidden("spec", CHANGEABLE + shown);
    }
  }

  /**
   * Validates a change of activeDeadlineSeconds. Returns false if the remaining checks should be
   * skipped.
   */
  private static boolean deadline(Part spec, @Nullable Long before) {
    String key = "activeDeadlineSeconds";
    Long after = spec.number(key);
    if (after == null) {
      if (before != null) {
        spec.invalid(key, null, "must not update from a positive integer to nil value");
      }
    } else if (before != null && before < after) {
      spec.invalid(key, after, "must be less than or equal to previous value");
      return false;
    }
    return true;
  }

  /** Existing tolerations may change only their tolerationSeconds. New ones may be added. */
  private static void tolerations(Part spec, JsonObject old) {
    Set<JsonObject> after = new HashSet<>();
    spec.parts("tolerations").forEach(each -> after.add(timeless(each.fields())));
    for (JsonObject before : old.objects("tolerations")) {
      if (!after.contains(timeless(before))) {
        spec.forbidden(
            "tolerations", "existing toleration can not be modified except its tolerationSeconds");
        return;
      }
    }
  }

  private static JsonObject timeless(JsonObject toleration) {
    JsonObject copy = toleration.deepCopy();
    copy.remove("tolerationSeconds");
    return copy;
  }

  private static void gates(Part spec, JsonObject old) {
    Set<String> known = new HashSet<>();
    old.objects("schedulingGates").forEach(gate -> known.add(gate.string("name", "")));
    for (Part gate : spec.parts("schedulingGates")) {
      if (!known.contains(gate.text("name"))) {
        gate.forbidden(
            "name",
            "only deletion is allowed, but found new scheduling gate '" + gate.text("name") + "'");
      }
    }
  }

  private static void restoreChangeable(JsonObject spec, JsonObject old) {
    for (String key : List.of("activeDeadlineSeconds", "tolerations", "schedulingGates")) {
      restore(spec, old, key);
    }
    if (old.integer("terminationGracePeriodSeconds", 0) < 0
        && spec.integer("terminationGracePeriodSeconds", 0) == 1) {
      restore(spec, old, "terminationGracePeriodSeconds");
    }
    for (String list : List.of("containers", "initContainers")) {
      List<JsonObject> before = old.objects(list);
      List<JsonObject> after = spec.objects(list);
      for (int i = 0; i < after.size(); i++) {
        restore(after.get(i), before.get(i), "image");
      }
    }
  }

  /** A pod with scheduling gates may tighten its node selector and node affinity. */
  private static void whereGated(Part spec, JsonObject same, JsonObject old) {
    JsonObject selector = Validation.part(old, "nodeSelector");
    for (String key : selector.keys()) {
      if (!Objects.equals(spec.part("nodeSelector").value(key), selector.get(key))) {
        spec.invalid(
            "nodeSelector",
            spec.value("nodeSelector"),
            "only additions to spec.nodeSelector are allowed (no mutations or deletions)");
        break;
      }
    }
    restore(same, old, "nodeSelector");
    nodeAffinity(spec, old);
    JsonObject affinity = same.object("affinity");
    JsonObject before = Validation.part(old, "affinity");
    if (affinity != null) {
      restore(affinity, before, "nodeAffinity");
      if (affinity.isEmpty() && !old.has("affinity")) {
        same.remove("affinity");
      }
    } else if (before.has("nodeAffinity") && before.size() == 1) {
      restore(same, old, "affinity");
    }
  }

  private static void nodeAffinity(Part spec, JsonObject old) {
    String required = "requiredDuringSchedulingIgnoredDuringExecution";
    JsonObject before = old.objectAt("affinity", "nodeAffinity", required);
    List<JsonObject> terms = before == null ? List.of() : before.objects("nodeSelectorTerms");
    if (terms.isEmpty()) {
      return;
    }
    Part selector = spec.part("affinity").part("nodeAffinity").part(required);
    List<Part> after = selector.parts("nodeSelectorTerms");
    if (after.size() != terms.size()) {
      selector.invalid(
          "nodeSelectorTerms",
          selector.value("nodeSelectorTerms"),
          "no additions/deletions to non-empty NodeSelectorTerms list are allowed");
      return;
    }
    for (int i = 0; i < terms.size(); i++) {
      if (!onlyMore(after.get(i).fields(), terms.get(i))) {
        after
            .get(i)
            .invalid(
                "",
                after.get(i).fields(),
                "only additions are allowed (no mutations or deletions)");
      }
    }
  }

  private static boolean onlyMore(JsonObject after, JsonObject before) {
    boolean wasEmpty = before.isEmpty();
    for (String list : List.of("matchExpressions", "matchFields")) {
      List<JsonObject> known = before.objects(list);
      List<JsonObject> now = after.objects(list);
      if (wasEmpty && !now.isEmpty()
          || now.size() < known.size()
          || !now.subList(0, known.size()).equals(known)) {
        return false;
      }
    }
    return true;
  }

  private static void restore(JsonObject object, JsonObject old, String key) {
    if (old.has(key)) {
      object.put(key, old.get(key));
    } else {
      object.remove(key);
    }
  }

  /** Ephemeral containers can be added, but not changed or removed. */
  static void ephemeral(Part pod, JsonObject old) {
    if (PodValidation.isMirror(old)) {
      pod.forbidden("<nil>", "static pods do not support ephemeral containers");
      return;
    }
    PodValidation.whole(pod);
    Map<String, JsonObject> after = new HashMap<>();
    Part spec = pod.part("spec");
    spec.parts("ephemeralContainers").forEach(each -> after.put(each.text("name"), each.fields()));
    for (JsonObject before : Validation.part(old, "spec").objects("ephemeralContainers")) {
      JsonObject now = after.get(before.string("name", ""));
      if (!before.equals(now)) {
        spec.forbidden(
            "ephemeralContainers",
            "existing ephemeral containers \""
                + before.string("name", "")
                + (now == null ? "\" may not be removed" : "\" may not be changed"));
      }
    }
  }

  /** Validates an in-place resize, which may change only the CPU and memory of containers. */
  static void resize(Part pod, JsonObject old) {
    PodValidation.whole(pod);
    Part spec = pod.part("spec");
    JsonObject before = Validation.part(old, "spec");
    if (PodValidation.isMirror(old)) {
      pod.forbidden("<nil>", "static pods cannot be resized");
      return;
    }
    for (String list : List.of("initContainers", "containers")) {
      List<Part> containers = spec.parts(list);
      List<JsonObject> known = before.objects(list);
      for (int i = 0; i < Math.min(containers.size(), known.size()); i++) {
        container(spec, containers.get(i), known.get(i), list.equals("initContainers"));
      }
    }
  }

  private static void container(Part spec, Part container, JsonObject old, boolean initial) {
    JsonObject after = container.part("resources").fields();
    JsonObject before = Validation.part(old, "resources");
    if (initial && !ContainerValidation.isSidecar(old)) {
      if (!after.equals(before)) {
        spec.forbidden("", "resources for non-sidecar init containers are immutable");
      }
      return;
    }
    boolean others = false;
    for (String list : List.of("requests", "limits")) {
      JsonObject now = Validation.part(after, list);
      JsonObject known = Validation.part(before, list);
      if (known.keys().stream().anyMatch(name -> !now.has(name))) {
        container.forbidden("resources." + list, "resource " + list + " cannot be removed");
      }
      others |= !besides(now).equals(besides(known));
    }
    if (others) {
      spec.forbidden("", "only cpu and memory resources are mutable");
    }
  }

  private static JsonObject besides(JsonObject amounts) {
    JsonObject others = amounts.deepCopy();
    others.remove("cpu");
    others.remove("memory");
    return others;
  }
}
