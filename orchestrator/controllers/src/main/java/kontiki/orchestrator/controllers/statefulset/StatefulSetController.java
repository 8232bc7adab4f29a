package kontiki.orchestrator.controllers.statefulset;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerExpectations;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.controllers.history.RevisionHistory;
import kontiki.orchestrator.controllers.pod.OwnedPodHandler;
import kontiki.orchestrator.controllers.pod.PodControl;
import kontiki.orchestrator.controllers.pod.PodOwnership;
import org.jspecify.annotations.Nullable;

/** Manages each StatefulSet's pods and PVCs. Level-triggered by key, with one worker per key. */
public final class StatefulSetController extends Controller {
  private final Resource<StatefulSet> sets = client.resource(StatefulSet.class);
  private final RevisionHistory history;
  private final Store<StatefulSet> setStore = cluster.statefulSets.store();
  private final Store<Pod> podStore = cluster.pods.store();
  private final ControllerExpectations expectations = new ControllerExpectations(clock);
  private final PodControl podControl;
  private final StatefulSetPvcControl pvcControl;

  /** The current and update revisions of a StatefulSet. */
  private record RevisionPair(ControllerRevision current, ControllerRevision update) {
    String currentName() {
      return current.getMetadata().getName();
    }

    String updateName() {
      return update.getMetadata().getName();
    }
  }

  public StatefulSetController(ControllerContext context) {
    super("statefulset", context);
    this.history = new RevisionHistory(context);
    Events events = eventRecorder("statefulset-controller");
    this.podControl =
        new PodControl(
            client.resource(Pod.class),
            events,
            expectations,
            context.parallelizer(),
            List.of(),
            new StatefulSetEventMessages());
    this.pvcControl =
        new StatefulSetPvcControl(
            client.resource(PersistentVolumeClaim.class), cluster.volumeClaims.store(), events);
    addLoop(cluster.statefulSets, this::reconcile);
    enqueueChanges(cluster.statefulSets);
    cluster.volumeClaims.handler(ResourceHandler.onDelete(this::claimDeleted));
    cluster.pods.handler(
        new OwnedPodHandler<>(
            StatefulSet.class, setStore, s -> s.getSpec().getSelector(), expectations, queue));
  }

  private @Nullable Duration reconcile(String key) {
    Optional<StatefulSet> found = setStore.get(key);
    if (found.isEmpty()) {
      podControl.forget(key);
      return null;
    }
    StatefulSet set = found.get();
    if (isOrphaning(set)) {
      return null;
    }
    if (history.adopt(sets, set, set.getSpec().getSelector())) {
      return RevisionHistory.CACHE_DELAY;
    }

    // Check before reading the pods, which may lack a pod that is observed in between.
    boolean expectationsSatisfied = podControl.satisfiesExpectations(set);
    PodOwnership claim =
        PodOwnership.of(
            set,
            set.getSpec().getSelector(),
            podStore.inNamespace(set.getMetadata().getNamespace()).stream()
                .filter(pod -> StatefulSetPods.ordinal(set, pod).isPresent())
                .toList());
    if (!podControl.claim(sets, set, claim)) {
      return null;
    }
    List<Pod> pods = claim.claimed();
    Instant now = clock.instant();
    if (set.isMarkedForDeletion()) {
      // No revision is created for it any more, which the garbage collector would have to delete.
      StatefulSetStatus old = set.getStatus();
      if (old != null && old.getCurrentRevision() != null && old.getUpdateRevision() != null) {
        updateStatus(
            set,
            StatefulSetStatusCalculator.of(
                set, pods, old.getCurrentRevision(), old.getUpdateRevision(), now));
      }
      return null;
    }
    RevisionPair revisions = resolveRevisions(set);
    podControl.warnIfLimited(set, set.getSpec(), pods);
    Optional<ApiException> failure =
        expectationsSatisfied
            ? execute(
                set,
                revisions,
                pods,
                StatefulSetPlan.decide(set, pods, revisions.updateName(), now))
            : Optional.empty();
    updateStatus(
        set,
        StatefulSetStatusCalculator.of(
            set, pods, revisions.currentName(), revisions.updateName(), now));
    prune(set, revisions, pods);
    if (failure.isPresent()) {
      throw failure.get();
    }
    int minReady = orZero(set.getSpec().getMinReadySeconds());
    return Pods.untilAvailable(pods, minReady, now).orElse(null);
  }

  private void updateStatus(StatefulSet set, StatefulSetStatus status) {
    if (StatefulSetStatusCalculator.differs(set.getStatus(), status)) {
      sets.updateStatus(new StatefulSetBuilder(set).withStatus(status).build());
    }
  }

  private RevisionPair resolveRevisions(StatefulSet set) {
    ControllerRevision update = history.ensureCurrent(set, set.getSpec().getTemplate());
    String current = set.getStatus() == null ? null : set.getStatus().getCurrentRevision();
    if (current == null || current.equals(update.getMetadata().getName())) {
      return new RevisionPair(update, update);
    }
    return new RevisionPair(history.findByName(set, current).orElse(update), update);
  }

  /** Executes a plan and returns the first failure. */
  private Optional<ApiException> execute(
      StatefulSet set, RevisionPair revisions, List<Pod> pods, StatefulSetPlan plan) {
    // Do this before deleting any pod: a PVC that is deleted with its pod must already be owned by
    // it.
    for (Pod pod : pods) {
      syncIdentity(set, pod);
    }
    Optional<ApiException> failure = Optional.empty();
    List<Pod> create = new ArrayList<>();
    try {
      for (Pod pod : plan.pending()) {
        pvcControl.ensureClaims(set, StatefulSetPods.ordinal(set, pod).orElseThrow(), true);
      }
      for (int ordinal : plan.create()) {
        if (pvcControl.ensureClaims(set, ordinal, false)) {
          create.add(buildPod(set, revisions, ordinal));
        }
      }
    } catch (ApiException e) {
      failure = Optional.of(e);
    }
    // No running pod is deleted until the missing ones exist, since their creation may be refused.
    boolean hasAllPods = create.isEmpty() && failure.isEmpty();
    List<Pod> delete =
        plan.delete().stream().filter(pod -> hasAllPods || Pods.isFinished(pod)).toList();
    IntUnaryOperator position =
        index ->
            StatefulSetPods.ordinal(set, create.get(index)).orElseThrow()
                - StatefulSetPods.startOrdinal(set);
    Optional<ApiException> podFailure = podControl.createAndDelete(set, create, position, delete);
    return failure.or(() -> podFailure).filter(e -> !e.isNamespaceTerminating());
  }

  private void syncIdentity(StatefulSet set, Pod pod) {
    int ordinal = StatefulSetPods.ordinal(set, pod).orElseThrow();
    if (!StatefulSetPods.hasIdentity(set, ordinal, pod) && !Pods.isTerminating(pod)) {
      podControl.patchLabels(set, pod, StatefulSetPods.identityLabels(set, ordinal));
    }
    pvcControl.syncOwners(set, pod);
  }

  /** A pod below the partition is recreated at the current revision. */
  private static Pod buildPod(StatefulSet set, RevisionPair revisions, int ordinal) {
    if (StatefulSetPods.isRollingUpdate(set) && ordinal < StatefulSetPods.partitionOrdinal(set)) {
      PodTemplateSpec template = ControllerRevisions.template(revisions.current());
      return StatefulSetPods.build(set, ordinal, template, revisions.currentName());
    }
    return StatefulSetPods.build(set, ordinal, set.getSpec().getTemplate(), revisions.updateName());
  }

  private void prune(StatefulSet set, RevisionPair revisions, List<Pod> pods) {
    Set<String> used = pods.stream().map(ControllerRevisions::hashOf).collect(Collectors.toSet());
    used.add(revisions.currentName());
    used.add(revisions.updateName());
    Predicate<ControllerRevision> inUse =
        revision -> used.contains(revision.getMetadata().getName());
    history.prune(
        history.list(set).stream().filter(inUse.negate()).toList(),
        inUse,
        set.getSpec().getRevisionHistoryLimit());
  }

  /** Requeues a set when one of its PVCs is deleted, since a pod may be waiting to recreate it. */
  private void claimDeleted(PersistentVolumeClaim claim) {
    setStore.inNamespace(claim.getMetadata().getNamespace()).stream()
        .filter(set -> StatefulSetPvcs.belongsTo(set, claim))
        .forEach(this::enqueue);
  }
}
