package kontiki.orchestrator.controllers.replicaset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerExpectations;
import kontiki.orchestrator.controllers.pod.OwnedPodHandler;
import kontiki.orchestrator.controllers.pod.PodControl;
import kontiki.orchestrator.controllers.pod.PodTemplates;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the desired number of pods of each ReplicaSet or ReplicationController. Level-triggered
 * by key; no two workers process the same key.
 */
public final class ReplicaSetController<T extends HasMetadata> extends Controller {
  private final ReplicaSetAdapter<T> kind;
  private final Resource<T> owners;
  private final Store<T> ownerStore;
  private final Store<Pod> podStore = cluster.pods.store();
  private final ControllerExpectations expectations = new ControllerExpectations(clock);
  private final PodControl podControl;

  private ReplicaSetController(ReplicaSetAdapter<T> kind, ControllerContext context) {
    super(kind.name(), context);
    this.kind = kind;
    this.owners = client.resource(kind.type());
    Informer<T> informer = kind.informer().apply(cluster);
    this.ownerStore = informer.store();
    this.podControl =
        new PodControl(
            client.resource(Pod.class),
            eventRecorder(kind.component()),
            expectations,
            context.parallelizer());
    addLoop(informer, this::reconcile);
    enqueueChanges(informer);
    cluster.pods.handler(
        new OwnedPodHandler<>(kind.type(), ownerStore, kind::selector, expectations, queue));
  }

  public static Controller ofReplicaSets(ControllerContext context) {
    return new ReplicaSetController<>(ReplicaSetAdapter.REPLICA_SETS, context);
  }

  public static Controller ofReplicationControllers(ControllerContext context) {
    return new ReplicaSetController<>(ReplicaSetAdapter.REPLICATION_CONTROLLERS, context);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<T> found = ownerStore.get(key);
    if (found.isEmpty()) {
      podControl.forget(key);
      return null;
    }
    T owner = found.get();
    if (isOrphaning(owner)) {
      return null;
    }
    ReplicaSet set = kind.asReplicaSet().apply(owner);
    boolean expectationsSatisfied = podControl.satisfiesExpectations(owner);
    List<Pod> candidates = podStore.inNamespace(set.getMetadata().getNamespace());
    ReplicaSetPlan plan =
        ReplicaSetPlan.decide(
            set, candidates, relatedPods(owner), expectationsSatisfied, clock.instant());
    if (!podControl.claim(owners, owner, plan.claim())) {
      return null;
    }
    podControl.warnIfLimited(owner, set.getSpec(), plan.claim().owned());
    Optional<ApiException> error = syncPods(owner, set, plan);
    Optional<ReplicaSetStatusCalculator.Failure> failure = error.map(e -> failure(plan, e));
    ReplicaSetStatus status =
        ReplicaSetStatusCalculator.of(set, plan.claim().claimed(), failure, clock.instant());
    if (owner instanceof ReplicationController) {
      // That kind has no such field.
      status.setTerminatingReplicas(null);
    }
    if (ReplicaSetStatusCalculator.differs(set, status)) {
      owners.updateStatus(kind.withStatus().apply(owner, status));
    }
    if (error.isPresent()) {
      throw error.get();
    }
    return ReplicaSetStatusCalculator.untilAvailable(set, plan.claim().owned(), clock.instant())
        .orElse(null);
  }

  private Optional<ApiException> syncPods(T owner, ReplicaSet set, ReplicaSetPlan plan) {
    List<Pod> create =
        plan.create() == 0
            ? List.of()
            : Collections.nCopies(
                plan.create(), PodTemplates.pod(set.getSpec().getTemplate(), owner));
    return podControl
        .createAndDelete(owner, create, plan.delete())
        .filter(e -> !e.isNamespaceTerminating());
  }

  private static ReplicaSetStatusCalculator.Failure failure(ReplicaSetPlan plan, ApiException e) {
    return plan.create() > 0
        ? new ReplicaSetStatusCalculator.Failure("FailedCreate", String.valueOf(e.getMessage()))
        : new ReplicaSetStatusCalculator.Failure(
            "FailedDelete", "unable to delete pods: " + e.getMessage());
  }

  /** Returns the pods of all ReplicaSets with the same owner, such as one Deployment. */
  private List<Pod> relatedPods(T object) {
    List<Pod> out = new ArrayList<>();
    Optional<OwnerReference> owner = Owners.controllerOf(object);
    List<T> siblings =
        owner.isEmpty() ? List.of(object) : ownerStore.byIndex(Indexes.OWNER, owner.get().getUid());
    for (T sibling : siblings) {
      if (sibling.getMetadata().getNamespace().equals(object.getMetadata().getNamespace())) {
        out.addAll(podStore.ownedBy(sibling));
      }
    }
    return out;
  }
}
