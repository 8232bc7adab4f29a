package kontiki.orchestrator.apiserver.fairness;

import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.fairness.FlowPolicy.Initial;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ObjectMeta;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the default flow control objects: creates missing ones, and restores the spec of those
 * that are mandatory or have the autoupdate annotation. Also reports in each flow schema's status
 * whether its priority level exists. Safe to run on several API servers at once.
 */
public final class FlowObjects {
  private static final String GROUP = ".flowcontrol.apiserver.k8s.io";

  /** Users may change this field of the exempt level, which sets how many seats it reserves. */
  private static final String PEOPLES_OWN = "exempt";

  private final ResourceRegistry registry;
  private final FlowPolicy policy;
  private final InstantSource clock;

  public FlowObjects(ResourceRegistry registry, FlowPolicy policy, InstantSource clock) {
    this.registry = registry;
    this.policy = policy;
    this.clock = clock;
  }

  public void maintain() {
    StoredResource levels = registry.resource("prioritylevelconfigurations" + GROUP);
    StoredResource schemas = registry.resource("flowschemas" + GROUP);
    policy.levels().forEach(initial -> maintain(levels, initial));
    policy.schemas().forEach(initial -> maintain(schemas, initial));
    Set<String> known =
        levels.cache().snapshot("").objects().stream()
            .map(CachedObject::name)
            .collect(Collectors.toSet());
    policy.levels().forEach(initial -> known.add(initial.name()));
    schemas.cache().snapshot("").objects().forEach(schema -> judge(schemas, schema, known));
  }

  private void maintain(StoredResource resource, Initial initial) {
    Call call = Call.internal(resource, "", initial.name());
    JsonObject wanted = registry.forms().accept(call, initial.object().deepCopy(), List.of());
    CachedObject cached = resource.cache().get(call.key());
    if (cached == null) {
      create(call, wanted);
      return;
    }
    JsonObject present = cached.tree();
    boolean follows = !ObjectMeta.annotation(present, FlowPolicy.AUTOUPDATE).equals("false");
    JsonObject spec = specFor(present, wanted);
    if ((initial.required() || follows) && !spec.equals(present.object("spec"))) {
      registry.writer().change(call, null, old -> old.put("spec", specFor(old, wanted)));
    }
  }

  private static JsonObject specFor(JsonObject present, JsonObject wanted) {
    JsonObject spec = wanted.ensureObject("spec").deepCopy();
    JsonObject own = present.objectAt("spec", PEOPLES_OWN);
    return own == null || !spec.has(PEOPLES_OWN) ? spec : spec.put(PEOPLES_OWN, own.deepCopy());
  }

  private void create(Call call, JsonObject object) {
    try {
      registry.writer().create(call, object);
    } catch (StatusException e) {
      // A conflict means that another API server created it first.
      if (e.code() != 409) {
        throw e;
      }
    }
  }

  private void judge(StoredResource schemas, CachedObject cached, Set<String> levels) {
    JsonObject schema = cached.tree();
    String level = schema.stringAt("spec", "priorityLevelConfiguration", "name");
    boolean dangling = !levels.contains(String.valueOf(level));
    String status = dangling ? "True" : "False";
    JsonObject present = condition(schema);
    if (present != null && present.string("status", "").equals(status)) {
      return;
    }
    JsonObject condition =
        JsonObject.of(
            "type",
            "Dangling",
            "status",
            status,
            "lastTransitionTime",
            Timestamps.seconds(clock.instant()),
            "reason",
            dangling ? "NotFound" : "Found",
            "message",
            "This FlowSchema references the PriorityLevelConfiguration object named \""
                + level
                + (dangling ? "\" but there is no such object" : "\" and it exists"));
    Call call = Call.internal(schemas, "", cached.name()).ofSubresource("status");
    registry
        .writer()
        .change(
            call,
            null,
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
