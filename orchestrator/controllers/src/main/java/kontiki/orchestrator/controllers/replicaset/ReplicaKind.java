package kontiki.orchestrator.controllers.replicaset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ReplicationControllerBuilder;
import io.fabric8.kubernetes.api.model.ReplicationControllerSpec;
import io.fabric8.kubernetes.api.model.ReplicationControllerStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetSpec;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.controllers.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a ReplicaSet or ReplicationController to the ReplicaSet type, so that both share one
 * controller.
 *
 * @param component the source of the events
 * @param asSet converts to an equivalent ReplicaSet that shares the object's metadata and must not
 *     be modified
 * @param withStatus returns a copy of the object with the given status
 */
record ReplicaKind<T extends HasMetadata>(
    Class<T> type,
    String component,
    Function<Cluster, Informer<T>> informer,
    Function<T, ReplicaSet> asSet,
    BiFunction<T, ReplicaSetStatus, T> withStatus) {
  static final ReplicaKind<ReplicaSet> SETS =
      new ReplicaKind<>(
          ReplicaSet.class,
          "replicaset-controller",
          cluster -> cluster.replicaSets,
          set -> set,
          (set, status) -> new ReplicaSetBuilder(set).withStatus(status).build());

  static final ReplicaKind<ReplicationController> CONTROLLERS =
      new ReplicaKind<>(
          ReplicationController.class,
          "replication-controller",
          cluster -> cluster.replicationControllers,
          ReplicaKind::asSet,
          (controller, status) ->
              new ReplicationControllerBuilder(controller)
                  .withStatus(Json.read(Json.write(status), ReplicationControllerStatus.class))
                  .build());

  /** Returns the kind's singular name, as in {@code kubectl get}. */
  String name() {
    return HasMetadata.getSingular(type);
  }

  @Nullable LabelSelector selector(T object) {
    return asSet.apply(object).getSpec().getSelector();
  }

  private static ReplicaSet asSet(ReplicationController controller) {
    ReplicationControllerSpec spec = controller.getSpec();
    Map<String, String> labels = spec.getSelector();
    ReplicaSetSpec same = new ReplicaSetSpec();
    same.setReplicas(spec.getReplicas());
    same.setMinReadySeconds(spec.getMinReadySeconds());
    same.setTemplate(spec.getTemplate());
    // An empty selector would match every pod.
    if (labels != null && !labels.isEmpty()) {
      same.setSelector(new LabelSelector(null, labels));
    }
    ReplicaSet set = new ReplicaSet();
    set.setMetadata(controller.getMetadata());
    set.setSpec(same);
    if (controller.getStatus() != null) {
      set.setStatus(Json.read(Json.write(controller.getStatus()), ReplicaSetStatus.class));
    }
    return set;
  }
}
