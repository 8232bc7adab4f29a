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
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a ReplicaSet or ReplicationController to the ReplicaSet type, so that both share one
 * controller.
 *
 * @param component the source of the events
 * @param asReplicaSet converts to an equivalent ReplicaSet that shares the object's metadata and
 *     must not be modified
 * @param withStatus returns a copy of the object with the given status
 */
record ReplicaSetAdapter<T extends HasMetadata>(
    Class<T> type,
    String component,
    Function<ControllerSharedInformers, Informer<T>> informer,
    Function<T, ReplicaSet> asReplicaSet,
    BiFunction<T, ReplicaSetStatus, T> withStatus) {
  static final ReplicaSetAdapter<ReplicaSet> REPLICA_SETS =
      new ReplicaSetAdapter<>(
          ReplicaSet.class,
          "replicaset-controller",
          cluster -> cluster.replicaSets,
          set -> set,
          (set, status) -> new ReplicaSetBuilder(set).withStatus(status).build());

  static final ReplicaSetAdapter<ReplicationController> REPLICATION_CONTROLLERS =
      new ReplicaSetAdapter<>(
          ReplicationController.class,
          "replication-controller",
          cluster -> cluster.replicationControllers,
          ReplicaSetAdapter::asReplicaSet,
          (controller, status) ->
              new ReplicationControllerBuilder(controller)
                  .withStatus(Json.read(Json.write(status), ReplicationControllerStatus.class))
                  .build());

  /** Returns the kind's singular name, as in {@code kubectl get}. */
  String name() {
    return HasMetadata.getSingular(type);
  }

  @Nullable LabelSelector selector(T object) {
    return asReplicaSet.apply(object).getSpec().getSelector();
  }

  private static ReplicaSet asReplicaSet(ReplicationController controller) {
    ReplicationControllerSpec spec = controller.getSpec();
    Map<String, String> labels = spec.getSelector();
    ReplicaSetSpec converted = new ReplicaSetSpec();
    converted.setReplicas(spec.getReplicas());
    converted.setMinReadySeconds(spec.getMinReadySeconds());
    converted.setTemplate(spec.getTemplate());
    // An empty selector would match every pod.
    if (labels != null && !labels.isEmpty()) {
      converted.setSelector(new LabelSelector(null, labels));
    }
    ReplicaSet set = new ReplicaSet();
    set.setMetadata(controller.getMetadata());
    set.setSpec(converted);
    if (controller.getStatus() != null) {
      set.setStatus(Json.read(Json.write(controller.getStatus()), ReplicaSetStatus.class));
    }
    return set;
  }
}
