package kontiki.orchestrator.apiserver.fairness;

import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.fairness.FlowControlDefaults.DefaultObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ObjectPruningAndDefaulting;
import kontiki.orchestrator.apiserver.registry.ParallelWrites;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the default flow control objects: creates missing ones, and restores the spec of those
 * that are mandatory or have the autoupdate annotation. Also reports in each flow schema's status
 * whether its priority level exists. Safe to run on several API servers at once.
 */
public final class FlowControlDefaultsEnsurer {
  private static final String GROUP = ".flowcontrol.apiserver.k8s.io";

  /** Users may change this field of the exempt level, which sets how many seats it reserves. */
  private static final String EXEMPT_FIELD = "exempt";

  private final ResourceRegistry registry;
  private final FlowControlDefaults policy;
  private final InstantSource clock;
  private volatile long maintainedChanges = -1;

  public FlowControlDefaultsEnsurer(
      ResourceRegistry registry, FlowControlDefaults policy, InstantSource clock) {
    this.registry = registry;
    this.policy = policy;
    this.clock = clock;
  }

  /** Returns whether flow control objects have changed since the last maintenance began. */
  public boolean hasChanges() {
    return maintainedChanges >= 0 && maintainedChanges != changes();
  }

  private long changes() {
    return registry.resource("prioritylevelconfigurations" + GROUP).cache().changes()
        + registry.resource("flowschemas" + GROUP).cache().changes();
  }

  public void maintain() throws InterruptedException {
    maintainedChanges = changes();
    StoredResource levels = registry.resource("prioritylevelconfigurations" + GROUP);
    StoredResource schemas = registry.resource("flowschemas" + GROUP);
    ParallelWrites.runAll(policy.levels(), initial -> maintain(levels, initial));
    ParallelWrites.runAll(policy.schemas(), initial -> maintain(schemas, initial));
    Set<String> levelNames =
        levels.cache().all().stream().map(CachedObject::name).collect(Collectors.toSet());
    policy.levels().forEach(initial -> levelNames.add(initial.name()));
    ParallelWrites.runAll(
        schemas.cache().all(), schema -> updateDanglingCondition(schemas, schema, levelNames));
  }

  private void maintain(StoredResource resource, DefaultObject initial) {
    ResourceCall call = ResourceCall.internal(resource, "", initial.name());
    JsonObject desired =
        ObjectPruningAndDefaulting.normalizeInput(call, initial.object().deepCopy(), List.of());
    CachedObject cached = resource.cache().get(call.key());
    if (cached == null) {
      registry.createIfAbsent(call, initial.object().deepCopy());
      return;
    }
    JsonObject existing = cached.tree();
    if (!specFor(initial, existing, desired).equals(existing.object("spec"))) {
      registry
          .writer()
          .guaranteedUpdate(call, old -> old.put("spec", specFor(initial, old, desired)));
    }
  }

  /** Returns the spec that the object should have, which is its own if a user has protected it. */
  private static JsonObject specFor(
      DefaultObject initial, JsonObject existing, JsonObject desired) {
    String autoUpdate = ObjectMetadataAccessor.annotation(existing, FlowControlDefaults.AUTOUPDATE);
    if (!initial.required() && autoUpdate.equals("false")) {
      return existing.objectOrEmpty("spec");
    }
    JsonObject spec = desired.ensureObject("spec").deepCopy();
    JsonObject exempt = existing.objectAt("spec", EXEMPT_FIELD);
    return exempt == null || !spec.has(EXEMPT_FIELD)
        ? spec
        : spec.put(EXEMPT_FIELD, exempt.deepCopy());
  }

  private void updateDanglingCondition(
      StoredResource schemas, CachedObject cached, Set<String> levels) {
    JsonObject schema = cached.tree();
    String level = schema.stringAt("spec", "priorityLevelConfiguration", "name");
    boolean dangling = !levels.contains(String.valueOf(level));
    String status = dangling ? "True" : "False";
    JsonObject existing = condition(schema);
    if (existing != null && existing.string("status", "").equals(status)) {
      return;
    }
    JsonObject condition =
        new JsonObject()
            .put("type", "Dangling")
            .put("status", status)
            .put("lastTransitionTime", Timestamps.seconds(clock.instant()))
            .put("reason", dangling ? "NotFound" : "Found")
            .put(
                "message",
                "This FlowSchema references the PriorityLevelConfiguration object named \""
                    + level
                    + (dangling ? "\" but there is no such object" : "\" and it exists"));
    ResourceCall call = ResourceCall.internal(schemas, "", cached.name()).ofSubresource("status");
    registry
        .writer()
        .guaranteedUpdate(
            call,
            old -> {
              old.ensureObject("status").put("conditions", JsonArray.of(condition));
              return old;
            });
  }

  private static @Nullable JsonObject condition(JsonObject schema) {
    return schema.ensureObject("status").objects("conditions").stream()
        .filter(each -> each.string("type", "").equals("Dangling"))
        .findFirst()
        .orElse(null);
  }
}
