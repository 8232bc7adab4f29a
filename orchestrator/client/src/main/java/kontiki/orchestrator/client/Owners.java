package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import java.util.List;
import java.util.Optional;

/** Reads and creates controller owner references. */
public final class Owners {
  private Owners() {}

  /** Returns the owner reference with {@code controller: true}, if any. */
  public static Optional<OwnerReference> controllerOf(HasMetadata object) {
    List<OwnerReference> owners = object.getMetadata().getOwnerReferences();
    if (owners == null) {
      return Optional.empty();
    }
    return owners.stream().filter(o -> Boolean.TRUE.equals(o.getController())).findFirst();
  }

  /** Compares UIDs, so an earlier owner with the same name does not match. */
  public static boolean isControlledBy(HasMetadata object, HasMetadata owner) {
    String uid = owner.getMetadata().getUid();
    return controllerOf(object).filter(o -> o.getUid().equals(uid)).isPresent()
        && canOwn(owner, object);
  }

  /** A namespaced owner has dependents only in its namespace, whatever owner references say. */
  static boolean canOwn(HasMetadata owner, HasMetadata object) {
    String namespace = owner.getMetadata().getNamespace();
    return namespace == null || namespace.equals(object.getMetadata().getNamespace());
  }

  /** Returns the owner reference that a controller sets on objects that it creates or adopts. */
  public static OwnerReference controller(HasMetadata owner) {
    return new OwnerReferenceBuilder()
        .withApiVersion(owner.getApiVersion())
        .withKind(owner.getKind())
        .withName(owner.getMetadata().getName())
        .withUid(owner.getMetadata().getUid())
        .withController(true)
        .withBlockOwnerDeletion(true)
        .build();
  }
}
