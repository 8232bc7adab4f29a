package kontiki.orchestrator.controllers.deployment;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.FailureEvents;
import kontiki.orchestrator.controllers.WrittenVersionTracker;
import kontiki.orchestrator.controllers.pod.PodControl;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/** Rolls out Deployments one step at a time. Level-triggered by Deployment key. */
public final class DeploymentController extends Controller {
  private final Resource<Deployment> deployments = client.resource(Deployment.class);
  private final Resource<ReplicaSet> sets = client.resource(ReplicaSet.class);
  private final Store<Deployment> deploymentStore = cluster.deployments.store();
  private final Store<ReplicaSet> setStore = cluster.replicaSets.store();
  private final Store<Pod> podStore = cluster.pods.store();
  private final Events events = eventRecorder("deployment-controller");
  private final WrittenVersionTracker writtenVersions = new WrittenVersionTracker();

  public DeploymentController(ControllerContext context) {
    super("deployment", context);
    addLoop(cluster.deployments, this::reconcile);
    enqueueChanges(cluster.deployments);
    cluster.replicaSets.handler(
        ResourceHandler.of(
            this::setChanged,
            (old, set) -> List.of(old, set).forEach(this::setChanged),
            this::setChanged));
    cluster.pods.handler(ResourceHandler.onDelete(this::podDeleted));
  }

  private void setChanged(ReplicaSet set) {
    String namespace = set.getMetadata().getNamespace();
    Optional<OwnerReference> owner = Owners.controllerOf(set);
    if (owner.isEmpty()) {
      deploymentStore.inNamespace(namespace).stream()
          .filter(deployment -> LabelSelectors.matches(deployment.getSpec().getSelector(), set))
          .forEach(this::enqueue);
    } else if (owner.get().getKind().equals("Deployment")) {
      queue.add(Store.key(namespace, owner.get().getName()));
    }
  }

  /** Resumes a Recreate rollout when its last old pod is deleted. */
  private void podDeleted(Pod pod) {
    String namespace = pod.getMetadata().getNamespace();
    Owners.controllerOf(pod)
        .filter(owner -> owner.getKind().equals("ReplicaSet"))
        .flatMap(owner -> setStore.get(namespace, owner.getName()))
        .flatMap(Owners::controllerOf)
        .flatMap(owner -> deploymentStore.get(namespace, owner.getName()))
        .filter(RolloutCalculator::isRecreate)
        .ifPresent(this::enqueue);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<Deployment> found = deploymentStore.get(key);
    if (found.isEmpty()) {
      writtenVersions.forget(key);
      return null;
    }
    Deployment deployment = found.get();
    if (writtenVersions.isOutdated(deployment)) {
      return null;
    }
    if (LabelSelectors.isEmpty(deployment.getSpec().getSelector())) {
      events.warning(
          deployment,
          "SelectingAll",
          "This deployment is selecting all pods. A non-empty selector is required.");
      return null;
    }
    if (isOrphaning(deployment)) {
      return null;
    }
    List<ReplicaSet> owned = claimReplicaSets(deployment);
    List<Pod> pods = owned.stream().flatMap(set -> podStore.ownedBy(set).stream()).toList();
    DeploymentPlan plan = DeploymentPlan.decide(deployment, owned, pods);
    Optional<ReplicaSet> newest = plan.newest();
    deployment = notePause(deployment);
    applyUpdates(deployment, plan, owned);
    if (plan.create().isPresent()) {
      newest = create(deployment, plan.create().get());
      if (newest.isEmpty()) {
        return null;
      }
      deployment = noteCreation(deployment, newest.get());
      if (RolloutCalculator.replicas(newest.get()) == 0) {
        return null; // Until the next step has made room, the counts would look like a finished
        // rollout.
      }
    } else if (newest.isPresent()) {
      deployment = noteFound(deployment, newest.get());
    }
    plan.delete().forEach(set -> ApiCalls.delete(sets, set));
    deployment = updateStatus(deployment, newest, plan.old(), plan.isRollingOut());
    return DeploymentStatusCalculator.untilTimeout(deployment, clock.instant()).orElse(null);
  }

  /** A rolling update that may not scale down its old ReplicaSets still reports its progress. */
  private void applyUpdates(Deployment deployment, DeploymentPlan plan, List<ReplicaSet> owned) {
    for (DeploymentPlan.Update update : plan.updates()) {
      try {
        recordScaleEvent(deployment, sets.update(update.set()), update.before());
      } catch (ApiException e) {
        if (!e.isConflict()
            && plan.isRollingOut()
            && !RolloutCalculator.isRecreate(deployment)
            && plan.old().contains(update.set())) {
          Optional<ReplicaSet> newest = DeploymentTemplates.newest(deployment, owned);
          List<ReplicaSet> old = new ArrayList<>(owned);
          newest.ifPresent(old::remove);
          updateStatus(deployment, newest, old, true);
        }
        throw e;
      }
    }
  }

  private Deployment updateStatus(
      Deployment deployment,
      Optional<ReplicaSet> newest,
      List<ReplicaSet> old,
      boolean isRollingOut) {
    DeploymentStatus status =
        DeploymentStatusCalculator.of(deployment, newest, old, isRollingOut, clock.instant());
    return differs(DeploymentStatusCalculator.status(deployment), status)
        ? write(new DeploymentBuilder(deployment).withStatus(status).build())
        : deployment;
  }

  /** Adopts and releases ReplicaSets, and returns those that the Deployment controls. */
  private List<ReplicaSet> claimReplicaSets(Deployment deployment) {
    List<ReplicaSet> owned = new ArrayList<>();
    boolean deleting = deployment.isMarkedForDeletion();
    for (ReplicaSet set : setStore.inNamespace(deployment.getMetadata().getNamespace())) {
      boolean matches = LabelSelectors.matches(deployment.getSpec().getSelector(), set);
      List<OwnerReference> owners = new ArrayList<>(set.getMetadata().getOwnerReferences());
      if (Owners.isControlledBy(set, deployment)) {
        if (matches) {
          owned.add(set);
        } else if (!deleting) {
          owners.removeIf(owner -> owner.getUid().equals(deployment.getMetadata().getUid()));
          ApiCalls.patchMetadata(sets, set, Map.of("ownerReferences", owners));
        }
      } else if (matches && !deleting && isAdoptable(set)) {
        if (!PodControl.canAdopt(deployments, deployment)) {
          throw new ApiException(409, "Conflict", "the Deployment was just deleted");
        }
        owners.add(Owners.controller(deployment));
        owned.add(ApiCalls.patchMetadata(sets, set, Map.of("ownerReferences", owners)));
      }
    }
    return owned;
  }

  private static boolean isAdoptable(ReplicaSet set) {
    return Owners.controllerOf(set).isEmpty() && !set.isMarkedForDeletion();
  }

  private Deployment notePause(Deployment deployment) {
    DeploymentConditions conditions = new DeploymentConditions(deployment, clock.instant());
    if (!deployment.isMarkedForDeletion()) {
      conditions.notePause(Boolean.TRUE.equals(deployment.getSpec().getPaused()));
    }
    return note(deployment, conditions, Optional.empty());
  }

  private Deployment noteFound(Deployment deployment, ReplicaSet set) {
    DeploymentConditions conditions = new DeploymentConditions(deployment, clock.instant());
    if (conditions.find(DeploymentConditions.PROGRESSING).isEmpty()) {
      String name = set.getMetadata().getName();
      conditions.setProgress(
          "True", "FoundNewReplicaSet", "Found new replica set \"" + name + "\"");
    }
    return note(deployment, conditions, Optional.of(set));
  }

  private Deployment noteCreation(Deployment deployment, ReplicaSet set) {
    DeploymentConditions conditions = new DeploymentConditions(deployment, clock.instant());
    String name = set.getMetadata().getName();
    conditions.setProgress(
        "True", "NewReplicaSetCreated", "Created new replica set \"" + name + "\"");
    return note(deployment, conditions, Optional.of(set));
  }

  /**
   * Writes the conditions and the newest ReplicaSet's revision, if they have changed. This does not
   * acknowledge the generation, since the counts still describe an earlier one.
   */
  private Deployment note(
      Deployment deployment, DeploymentConditions conditions, Optional<ReplicaSet> newest) {
    long revision = DeploymentAnnotations.revision(newest.isPresent() ? newest.get() : deployment);
    boolean hasRevision = revision == DeploymentAnnotations.revision(deployment);
    if (hasRevision
        && conditions
            .list()
            .equals(DeploymentStatusCalculator.status(deployment).getConditions())) {
      return deployment;
    }
    Deployment changed =
        new DeploymentBuilder(deployment)
            .editOrNewStatus()
            .withConditions(conditions.list())
            .endStatus()
            .build();
    if (!hasRevision) {
      changed
          .getMetadata()
          .getAnnotations()
          .put(DeploymentAnnotations.REVISION, Long.toString(revision));
    }
    return write(changed);
  }

  /** Returns empty if the name is taken: by the same ReplicaSet, not cached yet, or by another. */
  private Optional<ReplicaSet> create(Deployment deployment, ReplicaSet set) {
    String name = set.getMetadata().getName();
    try {
      ReplicaSet created = sets.create(set);
      recordScaleEvent(deployment, created, 0);
      return Optional.of(created);
    } catch (ApiException e) {
      if (e.isAlreadyExists()) {
        countCollision(deployment, sets.inNamespace(set.getMetadata().getNamespace()).get(name));
        return Optional.empty();
      }
      if (!e.isNamespaceTerminating()) {
        String message =
            "Failed to create new replica set \"%s\": %s".formatted(name, e.getMessage());
        FailureEvents.warn(events, deployment, "ReplicaSetCreateError", message, e);
        DeploymentConditions conditions = new DeploymentConditions(deployment, clock.instant());
        conditions.setProgress("False", "ReplicaSetCreateError", message);
        note(deployment, conditions, Optional.empty());
      }
      throw e;
    }
  }

  /** A higher count gives the template another hash, and so another name. */
  private void countCollision(Deployment deployment, ReplicaSet existing) {
    if (!Owners.isControlledBy(existing, deployment)
        || DeploymentTemplates.newest(deployment, List.of(existing)).isEmpty()) {
      int count = orZero(DeploymentStatusCalculator.status(deployment).getCollisionCount()) + 1;
      write(
          new DeploymentBuilder(deployment)
              .editOrNewStatus()
              .withCollisionCount(count)
              .endStatus()
              .build());
    }
  }

  private void recordScaleEvent(Deployment deployment, ReplicaSet set, int before) {
    int after = RolloutCalculator.replicas(set);
    if (after != before) {
      events.normal(
          deployment,
          "ScalingReplicaSet",
          "Scaled %s replica set %s from %d to %d"
              .formatted(
                  after > before ? "up" : "down", set.getMetadata().getName(), before, after));
    }
  }

  /** The status subresource also writes annotations, and leaves the generation as it is. */
  private Deployment write(Deployment deployment) {
    Deployment written = deployments.updateStatus(deployment);
    writtenVersions.recordWrite(written);
    return written;
  }

  private static boolean differs(DeploymentStatus now, DeploymentStatus desired) {
    return orZero(now.getReplicas()) != desired.getReplicas()
        || orZero(now.getUpdatedReplicas()) != desired.getUpdatedReplicas()
        || orZero(now.getReadyReplicas()) != desired.getReadyReplicas()
        || orZero(now.getAvailableReplicas()) != desired.getAvailableReplicas()
        || orZero(now.getUnavailableReplicas()) != desired.getUnavailableReplicas()
        || !Objects.equals(now.getTerminatingReplicas(), desired.getTerminatingReplicas())
        || !Objects.equals(now.getObservedGeneration(), desired.getObservedGeneration())
        || !Objects.equals(now.getConditions(), desired.getConditions());
  }
}
