package kontiki.orchestrator.controllers.deployment;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;
import static kontiki.orchestrator.controllers.OptionalFields.orDefault;
import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;

/**
 * The next actions for one Deployment: at most one rollout step, so that the following step sees
 * its result. Pure.
 *
 * @param newest the ReplicaSet with the current template, after the updates
 * @param old the other ReplicaSets, after the updates
 * @param create the ReplicaSet to create, if there is no newest one and it may start
 * @param delete the ReplicaSets beyond the revision history limit
 * @param isRollingOut false if the Deployment is paused, being deleted, or only being scaled
 */
record DeploymentPlan(
    Optional<ReplicaSet> newest,
    List<ReplicaSet> old,
    Optional<ReplicaSet> create,
    List<Update> updates,
    List<ReplicaSet> delete,
    boolean isRollingOut) {

  /** A change to a ReplicaSet. {@code before} is its previous size. */
  record Update(ReplicaSet set, int before) {}

  static DeploymentPlan decide(Deployment deployment, List<ReplicaSet> sets, List<Pod> pods) {
    Planner planner = new Planner(deployment, sets, pods);
    planner.syncRevision();
    if (deployment.isMarkedForDeletion()) {
      return planner.plan(Optional.empty(), List.of(), false);
    }
    boolean isPaused = Boolean.TRUE.equals(deployment.getSpec().getPaused());
    if (isPaused || planner.isScalingEvent()) {
      planner.scale();
      return planner.plan(Optional.empty(), isPaused ? planner.expired() : List.of(), false);
    }
    boolean mayStart = planner.advanceRollout();
    return planner.plan(
        mayStart && planner.newest.isEmpty() ? Optional.of(planner.newSet()) : Optional.empty(),
        DeploymentStatusCalculator.isComplete(deployment) ? planner.expired() : List.of(),
        true);
  }

  private static final class Planner {
    private final Deployment deployment;
    private final List<Pod> pods;
    private final RolloutCalculator rollout;
    private final List<ReplicaSet> old;
    private final Map<String, Update> updates = new LinkedHashMap<>();
    private Optional<ReplicaSet> newest;

    Planner(Deployment deployment, List<ReplicaSet> sets, List<Pod> pods) {
      this.deployment = deployment;
      this.pods = pods;
      this.rollout = RolloutCalculator.of(deployment);
      this.newest = DeploymentTemplates.newest(deployment, sets);
      this.old = new ArrayList<>(sets);
      newest.ifPresent(set -> old.removeIf(other -> isSame(other, set)));
    }

    DeploymentPlan plan(
        Optional<ReplicaSet> create, List<ReplicaSet> delete, boolean isRollingOut) {
      return new DeploymentPlan(
          newest, List.copyOf(old), create, List.copyOf(updates.values()), delete, isRollingOut);
    }

    private static boolean isSame(ReplicaSet a, ReplicaSet b) {
      return a.getMetadata().getName().equals(b.getMetadata().getName());
    }

    private List<ReplicaSet> active() {
      return Stream.concat(old.stream(), newest.stream())
          .filter(set -> RolloutCalculator.replicas(set) > 0)
          .toList();
    }

    /** Returns whether the replica count changed since the ReplicaSets were last sized. */
    boolean isScalingEvent() {
      return active().stream().anyMatch(this::isSizedForAnotherCount);
    }

    private boolean isSizedForAnotherCount(ReplicaSet set) {
      return annotatedReplicas(set, rollout.desired()) != rollout.desired();
    }

    void scale() {
      List<ReplicaSet> active = active();
      if (active.size() <= 1) {
        active.stream()
            .findFirst()
            .or(() -> newest)
            .or(() -> old.stream().max(RolloutCalculator.OLDEST_FIRST))
            .ifPresent(set -> resize(set, rollout.desired()));
      } else if (newest.filter(this::isSaturated).isPresent()) {
        List.copyOf(old).forEach(set -> resize(set, 0));
      } else if (!RolloutCalculator.isRecreate(deployment)) {
        int status =
            deployment.getStatus() == null ? 0 : orZero(deployment.getStatus().getReplicas());
        rollout.scaleProportionally(active, status).forEach(this::setSize);
      }
    }

    private static int annotatedReplicas(ReplicaSet set, int fallback) {
      return DeploymentAnnotations.parseInt(
          annotations(set).get(DeploymentAnnotations.DESIRED_REPLICAS), fallback);
    }

    private boolean isSaturated(ReplicaSet set) {
      return RolloutCalculator.replicas(set) == rollout.desired()
          && annotatedReplicas(set, -1) == rollout.desired()
          && RolloutCalculator.available(set) == rollout.desired();
    }

    private long nextRevision() {
      return old.stream().mapToLong(DeploymentAnnotations::revision).max().orElse(0) + 1;
    }

    /** Gives the newest ReplicaSet the highest revision, and the Deployment's annotations. */
    void syncRevision() {
      newest.ifPresent(set -> {
        Map<String, String> desired =
            DeploymentAnnotations.forNewReplicaSet(deployment, set, nextRevision());
        Integer minReady = deployment.getSpec().getMinReadySeconds();
        if (!desired.equals(annotations(set))
            || orZero(minReady) != orZero(set.getSpec().getMinReadySeconds())) {
          update(set, desired, spec -> spec.setMinReadySeconds(minReady));
        }
      });
    }

    ReplicaSet newSet() {
      int size =
          RolloutCalculator.isRecreate(deployment)
              ? rollout.desired()
              : rollout.newestSize(0, RolloutCalculator.total(old));
      Map<String, String> annotations =
          DeploymentAnnotations.withReplicaCounts(
              DeploymentAnnotations.forNewReplicaSet(deployment, null, nextRevision()),
              rollout.desired(),
              rollout.maxReplicas());
      return DeploymentTemplates.newSet(deployment, size, annotations);
    }

    /** Returns false while a Recreate rollout waits for the old pods. */
    boolean advanceRollout() {
      if (RolloutCalculator.isRecreate(deployment)) {
        boolean isWaiting = RolloutCalculator.total(old) > 0 || hasOldPods();
        List.copyOf(old).forEach(set -> resize(set, 0));
        newest.filter(_ -> !isWaiting).ifPresent(set -> resize(set, rollout.desired()));
        return !isWaiting;
      }
      newest.ifPresent(set -> {
        int before = RolloutCalculator.replicas(set);
        int size = rollout.newestSize(before, RolloutCalculator.total(active()));
        if (size != before) {
          setSize(set, size);
        } else {
          rollout.scaleDownOld(newest, old).forEach(this::resize);
        }
      });
      return true;
    }

    private boolean hasOldPods() {
      return old.stream().anyMatch(set -> !isIdle(set))
          || pods.stream()
              .filter(pod -> !Pods.isFinished(pod))
              .anyMatch(pod -> old.stream().anyMatch(set -> Owners.isControlledBy(pod, set)));
    }

    /** Returns whether the ReplicaSet controller has confirmed that the set has no active pods. */
    private static boolean isIdle(ReplicaSet set) {
      return RolloutCalculator.replicas(set) == 0
          && set.getStatus() != null
          && orZero(set.getStatus().getReplicas()) == 0
          && Objects.equals(
              set.getStatus().getObservedGeneration(), set.getMetadata().getGeneration());
    }

    private void resize(ReplicaSet set, int size) {
      if (size != RolloutCalculator.replicas(set) || (size > 0 && isSizedForAnotherCount(set))) {
        setSize(set, size);
      }
    }

    private void setSize(ReplicaSet set, int size) {
      Map<String, String> desired =
          DeploymentAnnotations.withReplicaCounts(
              annotations(set), rollout.desired(), rollout.maxReplicas());
      if (size != RolloutCalculator.replicas(set) || !desired.equals(annotations(set))) {
        update(set, desired, spec -> spec.setReplicas(size));
      }
    }

    private void update(
        ReplicaSet set, Map<String, String> annotations, Consumer<ReplicaSetSpec> change) {
      ReplicaSet changed = new ReplicaSetBuilder(set).build();
      changed.getMetadata().setAnnotations(annotations);
      change.accept(changed.getSpec());
      updates.merge(
          set.getMetadata().getName(),
          new Update(changed, RolloutCalculator.replicas(set)),
          (first, _) -> new Update(changed, first.before()));
      UnaryOperator<ReplicaSet> replace = other -> isSame(other, set) ? changed : other;
      newest = newest.map(replace);
      old.replaceAll(replace);
    }

    /** Returns the idle ones among the oldest ReplicaSets beyond {@code revisionHistoryLimit}. */
    List<ReplicaSet> expired() {
      List<ReplicaSet> history = old.stream().filter(set -> !set.isMarkedForDeletion()).toList();
      int keep = orDefault(deployment.getSpec().getRevisionHistoryLimit(), 10);
      return history.stream()
          .sorted(
              Comparator.comparing((ReplicaSet set) -> DeploymentAnnotations.revision(set))
                  .thenComparing(RolloutCalculator.OLDEST_FIRST))
          .limit(Math.max(0, history.size() - keep))
          .filter(Planner::isIdle)
          .toList();
    }
  }
}
