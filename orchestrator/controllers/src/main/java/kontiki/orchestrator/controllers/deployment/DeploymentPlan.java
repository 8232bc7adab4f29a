package kontiki.orchestrator.controllers.deployment;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;
import static kontiki.orchestrator.controllers.OptionalFields.orDefault;
import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;

/**
 * The next actions for one Deployment: at most one rollout step, so that the following step sees
 * its result. Pure.
 *
 * @param newest the ReplicaSet with the current template; empty until it is created
 * @param steps the actions, in order
 */
record DeploymentPlan(Optional<ReplicaSet> newest, List<Step> steps) {
  DeploymentPlan {
    steps = List.copyOf(steps);
  }

  /** One API write. */
  sealed interface Step {
    /** Create a ReplicaSet. */
    record Create(ReplicaSet set) implements Step {}

    /** Update a ReplicaSet's size or only its annotations. {@code before} is its previous size. */
    record Update(ReplicaSet set, int before) implements Step {}

    /** Delete a ReplicaSet beyond the revision history limit. */
    record Delete(ReplicaSet set) implements Step {}

    /** Set the Deployment's revision annotation. */
    record SetRevision(long revision) implements Step {}
  }

  static DeploymentPlan decide(Deployment deployment, List<ReplicaSet> sets, List<Pod> pods) {
    Optional<ReplicaSet> newest = DeploymentTemplates.newest(deployment, sets);
    if (deployment.isMarkedForDeletion()) {
      return new DeploymentPlan(newest, List.of());
    }
    Planner planner = new Planner(deployment, sets, newest, pods);
    boolean paused = Boolean.TRUE.equals(deployment.getSpec().getPaused());
    if (paused || planner.isScalingEvent()) {
      planner.scale();
    } else {
      planner.syncRevision();
      if (planner.steps.isEmpty()) {
        planner.advanceRollout();
      }
    }
    if (planner.steps.isEmpty()) {
      planner.cleanUpHistory();
    }
    return new DeploymentPlan(newest, planner.steps);
  }

  private static final class Planner {
    private final Deployment deployment;
    private final List<ReplicaSet> sets;
    private final Optional<ReplicaSet> newest;
    private final List<ReplicaSet> old;
    private final List<Pod> pods;
    private final RolloutCalculator rollout;
    private final List<Step> steps = new ArrayList<>();

    Planner(
        Deployment deployment, List<ReplicaSet> sets, Optional<ReplicaSet> newest, List<Pod> pods) {
      this.deployment = deployment;
      this.sets = sets;
      this.newest = newest;
      this.old = sets.stream().filter(s -> newest.isEmpty() || !isSame(s, newest.get())).toList();
      this.pods = pods;
      this.rollout = RolloutCalculator.of(deployment);
    }

    private static boolean isSame(ReplicaSet a, ReplicaSet b) {
      return a.getMetadata().getName().equals(b.getMetadata().getName());
    }

    private List<ReplicaSet> active() {
      return sets.stream().filter(s -> RolloutCalculator.replicas(s) > 0).toList();
    }

    /** Returns whether the replica count changed since the ReplicaSets were last sized. */
    boolean isScalingEvent() {
      return active().stream()
          .anyMatch(set -> annotatedReplicas(set, rollout.desired()) != rollout.desired());
    }

    void scale() {
      List<ReplicaSet> active = active();
      if (active.size() <= 1) {
        Optional<ReplicaSet> only =
            active.isEmpty()
                ? newest.or(() -> old.stream().max(byRevision()))
                : Optional.of(active.get(0));
        only.ifPresent(set -> resize(set, rollout.desired()));
        return;
      }
      if (newest.filter(this::isSaturated).isPresent()) {
        active.stream().filter(set -> !isSame(set, newest.get())).forEach(set -> resize(set, 0));
        return;
      }
      if (!RolloutCalculator.isRecreate(deployment)) {
        int status =
            deployment.getStatus() == null ? 0 : orZero(deployment.getStatus().getReplicas());
        rollout.scaleProportionally(active, status).forEach(this::resize);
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

    /** Sets the revision of the new ReplicaSet, creating the ReplicaSet if necessary. */
    void syncRevision() {
      long revision = old.stream().mapToLong(DeploymentAnnotations::revision).max().orElse(0) + 1;
      if (newest.isEmpty()) {
        create(revision);
        return;
      }
      ReplicaSet set = newest.get();
      Map<String, String> desired =
          DeploymentAnnotations.forNewReplicaSet(deployment, set, revision);
      Integer minReady = deployment.getSpec().getMinReadySeconds();
      if (!desired.equals(annotations(set))
          || !Objects.equals(minReady, set.getSpec().getMinReadySeconds())) {
        ReplicaSet changed =
            new ReplicaSetBuilder(set)
                .editMetadata()
                .withAnnotations(desired)
                .endMetadata()
                .editSpec()
                .withMinReadySeconds(minReady)
                .endSpec()
                .build();
        steps.add(new Step.Update(changed, RolloutCalculator.replicas(set)));
      }
      long now = DeploymentAnnotations.revision(desired);
      if (DeploymentAnnotations.revision(deployment) != now) {
        steps.add(new Step.SetRevision(now));
      }
    }

    private void create(long revision) {
      if (RolloutCalculator.isRecreate(deployment)) {
        for (ReplicaSet set : active()) {
          resize(set, 0);
        }
        if (!steps.isEmpty() || hasOldPodsRunning()) {
          return;
        }
      }
      int size = rollout.newestSize(0, RolloutCalculator.total(old));
      Map<String, String> annotations =
          DeploymentAnnotations.withReplicaCounts(
              DeploymentAnnotations.forNewReplicaSet(deployment, null, revision),
              rollout.desired(),
              rollout.maxReplicas());
      steps.add(new Step.Create(DeploymentTemplates.newSet(deployment, size, annotations)));
      if (DeploymentAnnotations.revision(deployment) != revision) {
        steps.add(new Step.SetRevision(revision));
      }
    }

    private boolean hasOldPodsRunning() {
      return pods.stream()
          .filter(pod -> !Pods.isFinished(pod))
          .anyMatch(pod -> old.stream().anyMatch(set -> Owners.isControlledBy(pod, set)));
    }

    void advanceRollout() {
      if (newest.isEmpty()) {
        return;
      }
      ReplicaSet set = newest.get();
      if (RolloutCalculator.isRecreate(deployment)) {
        old.forEach(one -> resize(one, 0));
        if (steps.isEmpty() && !hasOldPodsRunning()) {
          resize(set, rollout.desired());
        }
        return;
      }
      resize(
          set, rollout.newestSize(RolloutCalculator.replicas(set), RolloutCalculator.total(sets)));
      if (steps.isEmpty()) {
        rollout.scaleDownOld(newest, old).forEach(this::resize);
      }
    }

    private void resize(ReplicaSet set, int size) {
      Map<String, String> now = annotations(set);
      Map<String, String> desired =
          DeploymentAnnotations.withReplicaCounts(now, rollout.desired(), rollout.maxReplicas());
      int before = RolloutCalculator.replicas(set);
      boolean idle = before == 0 && size == 0;
      if (idle || (before == size && desired.equals(now))) {
        return;
      }
      ReplicaSet changed =
          new ReplicaSetBuilder(set)
              .editMetadata()
              .withAnnotations(desired)
              .endMetadata()
              .editSpec()
              .withReplicas(size)
              .endSpec()
              .build();
      steps.add(new Step.Update(changed, before));
    }

    /** Deletes the oldest empty ReplicaSets beyond {@code revisionHistoryLimit}. */
    void cleanUpHistory() {
      if (!DeploymentStatusCalculator.isComplete(deployment)) {
        return;
      }
      List<ReplicaSet> empty = new ArrayList<>();
      for (ReplicaSet set : old) {
        boolean idle =
            RolloutCalculator.replicas(set) == 0
                && !set.isMarkedForDeletion()
                && set.getStatus() != null
                && orZero(set.getStatus().getReplicas()) == 0
                && Objects.equals(
                    set.getStatus().getObservedGeneration(), set.getMetadata().getGeneration());
        if (idle) {
          empty.add(set);
        }
      }
      empty.sort(byRevision());
      int keep = orDefault(deployment.getSpec().getRevisionHistoryLimit(), 10);
      for (int i = 0; i < empty.size() - keep; i++) {
        steps.add(new Step.Delete(empty.get(i)));
      }
    }

    private static Comparator<ReplicaSet> byRevision() {
      return Comparator.comparing((ReplicaSet set) -> DeploymentAnnotations.revision(set))
          .thenComparing(set -> set.getMetadata().getCreationTimestamp());
    }
  }
}
