package kontiki.orchestrator.controllers.statefulset;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.Expectations;
import kontiki.orchestrator.controllers.history.RevisionHistory;
import kontiki.orchestrator.controllers.history.Revisions;
import kontiki.orchestrator.controllers.pod.OwnedPods;
import kontiki.orchestrator.controllers.pod.PodClaim;
import kontiki.orchestrator.controllers.pod.PodControl;
import org.jspecify.annotations.Nullable;

/**
 * Manages the pods and PVCs of each StatefulSet. Level-triggered by key; no two workers process the
 * same key.
 */
public final class StatefulSetController implements Controller {
  private final Resource<StatefulSet> sets;
  private final RevisionHistory history;
  private final Store<StatefulSet> setStore;
  private final Store<Pod> podStore;
  private final Expectations expectations;
  private final PodControl podControl;
  private final ClaimControl claimControl;
  private final InstantSource clock;
  private final WorkQueue<String> queue;
  private final WorkLoop<String> loop;

  /** The current and update revisions of a StatefulSet. */
  private record Versions(ControllerRevision current, ControllerRevision update) {
    String currentName() {
      return current.getMetadata().getName();
    }

    String updateName() {
      return update.getMetadata().getName();
    }
  }

  public StatefulSetController(ControllerContext context) {
    this.sets = context.client().resource(StatefulSet.class);
    this.history = new RevisionHistory(context);
    this.setStore = context.cluster().statefulSets.store();
    this.podStore = context.cluster().pods.store();
    this.clock = context.clock();
    this.expectations = new Expectations(clock);
    Events events = context.events().apply("statefulset-controller");
    this.podControl =
        new PodControl(
            context.client().resource(Pod.class),
            events,
            expectations,
            context.sideBySide(),
            List.of(),
            new StatefulWords());
    this.claimControl =
        new ClaimControl(
            context.client().resource(PersistentVolumeClaim.class),
            context.cluster().volumeClaims.store(),
            events);
    this.queue = new WorkQueue<>(clock);
    this.loop = context.loop("statefulset", context.cluster().statefulSets, queue, this::reconcile);
    context.cluster().statefulSets.handler(ResourceHandler.each(s -> queue.add(Store.key(s))));
    context.cluster().volumeClaims.handler(new ClaimHandler());
    context
        .cluster()
        .pods
        .handler(
            new OwnedPods<>(
                StatefulSet.class, setStore, s -> s.getSpec().getSelector(), expectations, queue));
  }

  @Override
  public String name() {
    return "statefulset";
  }

  @Override
  public List<WorkLoop<?>> loops() {
    return List.of(loop);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<StatefulSet> found = setStore.get(key);
    if (found.isEmpty()) {
      podControl.forget(key);
      return null;
    }
    StatefulSet set = found.get();
    if (set.getMetadata().getDeletionTimestamp() != null) {
      return null;
    }
    history.adopt(sets, set, set.getSpec().getSelector());
    Versions versions = versions(set);
    PodClaim claim =
        PodClaim.of(
            set,
            set.getSpec().getSelector(),
            podStore.inNamespace(set.getMetadata().getNamespace()).stream()
                .filter(pod -> StatefulPods.ordinal(set, pod).isPresent())
                .toList(),
            pod -> !Pods.isTerminating(pod));
    if (!podControl.claim(sets, set, claim)) {
      return null;
    }
    List<Pod> pods = new ArrayList<>(claim.owned());
    pods.addAll(claim.adopt());
    podControl.warnIfLimited(set, set.getSpec(), pods);
    Instant now = clock.instant();
    Optional<ApiException> refused =
        podControl.isSettled(set)
            ? act(
                set, versions, pods, StatefulSetPlan.decide(set, pods, versions.updateName(), now))
            : Optional.empty();
    StatefulSetStatus status =
        StatefulSetStatuses.of(set, pods, versions.currentName(), versions.updateName(), now);
    if (StatefulSetStatuses.differs(set.getStatus(), status)) {
      sets.updateStatus(new StatefulSetBuilder(set).withStatus(status).build());
    }
    prune(set, versions, pods);
    if (refused.isPresent()) {
      throw refused.get();
    }
    int minReady = StatefulPods.number(set.getSpec().getMinReadySeconds(), 0);
    return Pods.untilAvailable(pods, minReady, now).orElse(null);
  }

  private Versions versions(StatefulSet set) {
    ControllerRevision update = history.current(set, set.getSpec().getTemplate());
    String current = set.getStatus() == null ? null : set.getStatus().getCurrentRevision();
    if (current == null || current.equals(update.getMetadata().getName())) {
      return new Versions(update, update);
    }
    return new Versions(history.named(set, current).orElse(update), update);
  }

  /** Executes a plan and returns the first failure. */
  private Optional<ApiException> act(
      StatefulSet set, Versions versions, List<Pod> pods, StatefulSetPlan plan) {
    // Do this before deleting any pod: a PVC that is deleted with its pod must already be owned by
    // it.
    for (Pod pod : pods) {
      keepIdentity(set, pod);
    }
    Optional<ApiException> failure = Optional.empty();
    List<Pod> create = new ArrayList<>();
    try {
      for (Pod pod : plan.pending()) {
        claimControl.provide(set, StatefulPods.ordinal(set, pod).orElseThrow());
      }
      for (int ordinal : plan.create()) {
        if (claimControl.provide(set, ordinal)) {
          create.add(make(set, versions, ordinal));
        }
      }
    } catch (ApiException e) {
      failure = Optional.of(e);
    }
    if (!create.isEmpty() || !plan.delete().isEmpty()) {
      List<String> deleted = plan.delete().stream().map(Store::key).toList();
      expectations.expect(Store.key(set), create.size(), deleted);
      Optional<ApiException> second = podControl.create(set, create);
      Optional<ApiException> third = podControl.delete(set, plan.delete());
      failure = failure.or(() -> second).or(() -> third);
    }
    return failure.filter(e -> !e.isNamespaceTerminating());
  }

  private void keepIdentity(StatefulSet set, Pod pod) {
    int ordinal = StatefulPods.ordinal(set, pod).orElseThrow();
    if (!StatefulPods.hasIdentity(set, ordinal, pod) && !Pods.isTerminating(pod)) {
      podControl.label(set, pod, StatefulPods.identity(set, ordinal));
    }
    claimControl.keepOwners(set, pod);
  }

  /** A pod below the partition is recreated at the current revision. */
  private static Pod make(StatefulSet set, Versions versions, int ordinal) {
    if (StatefulPods.updatesByItself(set) && ordinal < StatefulPods.firstUpdated(set)) {
      PodTemplateSpec template = Revisions.template(versions.current());
      return StatefulPods.make(set, ordinal, template, versions.currentName());
    }
    return StatefulPods.make(set, ordinal, set.getSpec().getTemplate(), versions.updateName());
  }

  private void prune(StatefulSet set, Versions versions, List<Pod> pods) {
    Set<String> used = pods.stream().map(Revisions::hashOf).collect(Collectors.toSet());
    used.add(versions.currentName());
    used.add(versions.updateName());
    // A pod's label holds the revision's name, not just its hash.
    Set<String> hashes =
        history.of(set).stream()
            .filter(revision -> used.contains(revision.getMetadata().getName()))
            .map(Revisions::hashOf)
            .collect(Collectors.toSet());
    history.prune(
        set, set.getSpec().getTemplate(), hashes, set.getSpec().getRevisionHistoryLimit());
  }

  /** Requeues a set when one of its PVCs is deleted, since a pod may be waiting to recreate it. */
  private final class ClaimHandler implements ResourceHandler<PersistentVolumeClaim> {
    @Override
    public void added(PersistentVolumeClaim claim) {}

    @Override
    public void updated(PersistentVolumeClaim old, PersistentVolumeClaim claim) {}

    @Override
    public void deleted(PersistentVolumeClaim claim) {
      setStore.inNamespace(claim.getMetadata().getNamespace()).stream()
          .filter(set -> StatefulClaims.isOf(set, claim))
          .forEach(set -> queue.add(Store.key(set)));
    }
  }
}
