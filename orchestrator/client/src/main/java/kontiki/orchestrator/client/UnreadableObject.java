package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import kontiki.orchestrator.api.tree.JsonObject;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;

/**
 * An object that exists on the API server but cannot be decoded into its typed model, or is too
 * large to cache.
 *
 * @param metadata its kind, namespace, name, UID and resource version, which suffice to record an
 *     event
 * @param reason the error, without any of the object's values
 */
public record UnreadableObject(PartialObjectMetadata metadata, String reason) {
  static UnreadableObject of(JsonObject object, ResourceRef ref, JacksonException failure) {
    ObjectMeta meta = new ObjectMeta();
    meta.setNamespace(object.stringAt("metadata", "namespace"));
    meta.setName(object.stringAt("metadata", "name"));
    meta.setUid(object.stringAt("metadata", "uid"));
    meta.setResourceVersion(object.stringAt("metadata", "resourceVersion"));
    String reason =
        failure instanceof StreamConstraintsException
            ? "a key, number or nesting level is too large"
            : "a field has a value of an unexpected type";
    return of(meta, ref, reason);
  }

  /** Describes an object that exceeds an {@link ObjectBudget}. */
  static UnreadableObject tooLarge(HasMetadata object, ResourceRef ref) {
    ObjectMeta meta = new ObjectMeta();
    meta.setNamespace(object.getMetadata().getNamespace());
    meta.setName(object.getMetadata().getName());
    meta.setUid(object.getMetadata().getUid());
    meta.setResourceVersion(object.getMetadata().getResourceVersion());
    return of(meta, ref, "its namespace has too many or too large objects for the node's memory");
  }

  private static UnreadableObject of(ObjectMeta meta, ResourceRef ref, String reason) {
    PartialObjectMetadata partial = new PartialObjectMetadata();
    partial.setApiVersion(ref.apiVersion());
    partial.setKind(ref.kind());
    partial.setMetadata(meta);
    return new UnreadableObject(partial, reason);
  }

  /** Returns the object's key in a {@link Store}. */
  public String key() {
    return Store.key(metadata);
  }
}
