package kontiki.orchestrator.apiserver.admission;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.jspecify.annotations.Nullable;

/** Sets a pod's priority from its PriorityClass or from the global default. */
public final class PriorityAdmission implements AdmissionPlugin {
  private static final String DEFAULT_POLICY = "PreemptLowerPriority";

  private final StoredResource classes;

  public PriorityAdmission(StoredResource classes) {
    this.classes = classes;
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject pod = request.object();
    if (pod == null || !request.isMainResource("", "pods")) {
      return;
    }
    JsonObject spec = pod.ensureObject("spec");
    JsonObject old = request.old();
    if (old != null) {
      preserveField(spec, old, "priority");
      preserveField(spec, old, "preemptionPolicy");
      return;
    }
    String name = spec.string("priorityClassName", "");
    JsonObject found = name.isEmpty() ? globalDefault() : classes.cachedTree("", name);
    if (found == null && !name.isEmpty()) {
      throw request.call().forbidden("no PriorityClass with name " + name + " was found");
    }
    long priority = found == null ? 0 : found.integer("value", 0);
    Long given = spec.integer("priority");
    if (given != null && given != priority) {
      throw request
          .call()
          .forbidden(
              String.format(
                  "the integer value of priority (%s) must not be provided in pod spec; priority"
                      + " admission controller computed %s from the given PriorityClass name",
                  given, priority));
    }
    spec.put("priority", priority);
    String policy =
        found == null ? DEFAULT_POLICY : found.string("preemptionPolicy", DEFAULT_POLICY);
    String givenPolicy = spec.string("preemptionPolicy", policy);
    if (!givenPolicy.equals(policy)) {
      throw request
          .call()
          .forbidden(
              String.format(
                  "the string value of PreemptionPolicy (%s) must not be provided in pod spec;"
                      + " priority admission controller computed %s from the given PriorityClass"
                      + " name",
                  givenPolicy, policy));
    }
    spec.put("preemptionPolicy", policy);
    if (found != null && name.isEmpty()) {
      spec.put("priorityClassName", found.stringAt("metadata", "name"));
    }
  }

  /** Rejects a second global default PriorityClass, which would be ambiguous. */
  @Override
  public void validate(AdmissionRequest request) {
    JsonObject priorityClass = request.object();
    if (priorityClass == null
        || !request.isMainResource("scheduling.k8s.io", "priorityclasses")
        || !priorityClass.bool("globalDefault")) {
      return;
    }
    JsonObject existing = globalDefault();
    String name = existing == null ? null : existing.stringAt("metadata", "name");
    if (name != null && !name.equals(priorityClass.stringAt("metadata", "name"))) {
      throw request
          .call()
          .forbidden(
              "PriorityClass "
                  + name
                  + " is already marked as default. Only one default can exist");
    }
  }

  private static void preserveField(JsonObject spec, JsonObject old, String key) {
    Object before = old.at("spec", key);
    if (before != null && spec.get(key) == null) {
      spec.put(key, before);
    }
  }

  private @Nullable JsonObject globalDefault() {
    JsonObject best = null;
    for (CachedObject each : classes.cache().all()) {
      JsonObject tree = each.tree();
      if (tree.bool("globalDefault")
          && (best == null || tree.integer("value", 0) < best.integer("value", 0))) {
        best = tree;
      }
    }
    return best;
  }
}
