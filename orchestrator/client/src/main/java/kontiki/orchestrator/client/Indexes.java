package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;

/** Names and functions of the indexes that most controllers need. See {@link Informer#index}. */
public final class Indexes {
  /** Indexes by namespace. Every informer has this index. */
  public static final String NAMESPACE = "namespace";

  /** Indexes by the UID of each owner. */
  public static final String OWNER = "owner-uid";

  /** Indexes pods by node name. Unscheduled pods are under the empty key. */
  public static final String NODE = "node";

  /** Indexes by the {@code namespace/name} of the PVC that a PV references or a pod uses. */
  public static final String CLAIM = "claim";

  private Indexes() {}

  public static List<String> ownerUids(HasMetadata object) {
    List<OwnerReference> owners = object.getMetadata().getOwnerReferences();
    return owners == null || owners.isEmpty()
        ? List.of()
        : owners.stream().map(OwnerReference::getUid).toList();
  }

  public static List<String> claim(PersistentVolume volume) {
    ObjectReference claim = volume.getSpec() == null ? null : volume.getSpec().getClaimRef();
    return claim == null ? List.of() : List.of(Store.key(claim.getNamespace(), claim.getName()));
  }

  public static List<String> nodeName(Pod pod) {
    return List.of(Pods.nodeName(pod));
  }
}
