package kontiki.orchestrator.apiserver.admission;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import org.jspecify.annotations.Nullable;

/**
 * A write request that is passing through admission.
 *
 * @param object the new object, which plugins may mutate in the admit phase; null for a delete
 * @param old the stored object, which must not be modified; null for a create
 * @param reinvocation tracks which webhooks and policies must be invoked again
 */
public record AdmissionRequest(
    Operation operation,
    ResourceCall call,
    @Nullable JsonObject object,
    @Nullable JsonObject old,
    ReinvocationContext reinvocation) {
  public AdmissionRequest(
      Operation operation,
      ResourceCall call,
      @Nullable JsonObject object,
      @Nullable JsonObject old) {
    this(operation, call, object, old, new ReinvocationContext());
  }

  /** The type of the request. */
  public enum Operation {
    CREATE,
    UPDATE,
    DELETE,
    CONNECT
  }

  /** Returns whether the request is for the given resource itself, not one of its subresources. */
  public boolean isMainResource(String group, String plural) {
    return call.subresource().isEmpty() && isForResource(group, plural);
  }

  /** Returns the pod being created, or null for any other request. */
  public @Nullable JsonObject newPod() {
    return operation == Operation.CREATE && isMainResource("", "pods") ? object : null;
  }

  public boolean isForResource(String group, String plural) {
    return call.type().group().equals(group) && call.type().plural().equals(plural);
  }
}
