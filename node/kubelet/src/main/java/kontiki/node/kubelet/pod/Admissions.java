package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.kubelet.plan.PodAdmission;
import kontiki.node.kubelet.plan.PodNeeds;
import kontiki.node.kubelet.plan.PodPhase;
import kontiki.node.kubelet.plan.PodRuns;
import kontiki.node.kubelet.plan.PodSize;
import kontiki.node.kubelet.plan.ResizePlan;
import kontiki.node.kubelet.plan.StatusFacts.Waiting;
import kontiki.orchestrator.api.quota.Amounts;
import org.jspecify.annotations.Nullable;

/**
 * Admits or rejects pods and tracks the resources allocated to them. Each pod is decided once, and
 * a pod admitted before a kubelet restart stays admitted. Thread-safe.
 */
final class Admissions {
  private final EngineFeatures features;
  private final NodeGate gate;
  private final PodEvents events;
  private final Amounts allocatable;

  /** Decisions by pod UID. Guarded by itself. */
  private final Map<String, Decision> decisions = new LinkedHashMap<>();

  /** Wake-up callbacks of pods with a deferred resize, by UID. Guarded by {@link #decisions}. */
  private final Map<String, Runnable> deferred = new LinkedHashMap<>();

  /** Defers all resizes until every pod on the node is known. Guarded by {@link #decisions}. */
  private Optional<Waiting> counting =
      Optional.of(new Waiting("Deferred", "The node has not finished syncing its pods"));

  /**
   * An admission decision.
   *
   * @param needs the resources that the pod holds, or null if it holds none
   */
  private record Decision(Optional<Waiting> refusal, @Nullable PodNeeds needs) {}

  Admissions(
      EngineFeatures features, NodeGate gate, PodEvents events, Map<String, Quantity> allocatable) {
    this.features = features;
    this.gate = gate;
    this.events = events;
    this.allocatable = PodNeeds.amounts(allocatable);
  }

  /** Accounts for a pod admitted before a kubelet restart, ahead of any new admission. */
  void known(Pod pod) {
    PodStatus status = pod.getStatus();
    if (status != null && status.getStartTime() != null) {
      boolean over = status.getPhase() != null && PodPhase.over(status.getPhase());
      Decision taken = new Decision(Optional.empty(), over ? null : given(pod));
      synchronized (decisions) {
        decisions.putIfAbsent(pod.getMetadata().getUid(), taken);
      }
    }
  }

  /** Returns the resources allocated according to the pod's status; the spec may request more. */
  private static PodNeeds given(Pod pod) {
    Map<String, ResourceRequirements> given =
        new LinkedHashMap<>(ResizePlan.resources(pod.getSpec()));
    Stream.concat(
            pod.getStatus().getInitContainerStatuses().stream(),
            pod.getStatus().getContainerStatuses().stream())
        .filter(
            one -> one.getAllocatedResources() != null && !one.getAllocatedResources().isEmpty())
        .forEach(one ->
            given.replace(
                one.getName(),
                new ResourceRequirementsBuilder()
                    .withRequests(one.getAllocatedResources())
                    .build()));
    return PodNeeds.of(ResizePlan.with(pod, given).getSpec());
  }

  /** Runs admission for a pod. Returns why it is rejected, or null if it is admitted. */
  @Nullable Waiting refusal(Pod pod, PodRuns runs) {
    String uid = pod.getMetadata().getUid();
    synchronized (decisions) {
      Decision decided = decisions.get(uid);
      if (decided != null) {
        return decided.refusal.orElse(null);
      }
    }
    PodAdmission.Abilities abilities = features.abilities();
    PodNeeds needs = PodNeeds.of(pod.getSpec());
    Optional<Waiting> closed = runs.sandboxes().isEmpty() ? gate.refusal(pod) : Optional.empty();
    boolean extended =
        runs.sandboxes().isEmpty()
            && needs.amounts().names().stream().anyMatch(PodNeeds::isExtended);
    Amounts offered =
        needs.offered(extended ? allocatable.orElse(gate.extendedResources(pod)) : allocatable);
    Optional<Waiting> why;
    synchronized (decisions) {
      List<PodNeeds> others =
          decisions.values().stream().map(Decision::needs).filter(Objects::nonNull).toList();
      why =
          runs.sandboxes().isEmpty()
              ? closed
                  .or(() -> PodAdmission.refusal(pod, abilities))
                  .or(() -> PodAdmission.noRoom(needs, others, offered))
              : Optional.empty();
      why = why.map(one -> new Waiting(one.reason(), "Pod was rejected: " + one.message()));
      decisions.put(uid, new Decision(why, why.isEmpty() ? needs : null));
    }
    why.ifPresent(refused -> events.warning(pod, null, refused.reason(), refused.message()));
    return why.orElse(null);
  }

  /**
   * Emits warnings for fields of an admitted pod that have no effect. Ephemeral containers can add
   * more.
   */
  void warnOfIgnored(Pod pod) {
    if (PodAdmission.asksForSeLinux(pod.getSpec()) && !features.abilities().seLinux()) {
      events.warning(
          pod,
          null,
          "SELinuxDisabled",
          "seLinuxOptions have no effect: SELinux is not enabled on the host or in its container"
              + " runtime");
    }
    if (pod.getSpec().getEphemeralContainers().size() > PodSize.MAX_EPHEMERAL_CONTAINERS) {
      events.warning(
          pod,
          null,
          "PodTooLarge",
          "Only the first %d ephemeral containers of a pod are started; recreate the pod to add more"
              .formatted(PodSize.MAX_EPHEMERAL_CONTAINERS));
    }
  }

  /**
   * Checks that the network is ready for an admitted pod's sandbox.
   *
   * @throws UncheckedIOException if it is not
   */
  void requireNetwork(Pod pod) {
    Optional<String> why = gate.withoutNetwork();
    if (why.isPresent() && !Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
      String message = "network is not ready: " + why.get();
      events.warning(pod, null, "NetworkNotReady", message);
      throw new UncheckedIOException(new IOException(message));
    }
  }

  /**
   * Allocates the resources that an admitted pod now requests, if they fit.
   *
   * @param wake called once when resources may have become free, if they do not fit now
   * @return the reason for the PodResizePending condition, or empty if the resources were allocated
   */
  Optional<Waiting> resize(Pod pod, Runnable wake) {
    PodNeeds needs = PodNeeds.of(pod.getSpec());
    synchronized (decisions) {
      List<PodNeeds> others =
          decisions.entrySet().stream()
              .filter(one -> !one.getKey().equals(pod.getMetadata().getUid()))
              .map(one -> one.getValue().needs)
              .filter(Objects::nonNull)
              .toList();
      Optional<Waiting> why =
          PodAdmission.noRoom(needs, List.of(), allocatable)
              .map(never -> new Waiting("Infeasible", never.message()))
              .or(() ->
                  PodAdmission.noRoom(needs, others, allocatable)
                      .map(now -> new Waiting("Deferred", now.message())))
              .or(() -> counting);
      if (why.isPresent()) {
        deferred.put(pod.getMetadata().getUid(), wake);
        return why;
      }
      decisions.put(pod.getMetadata().getUid(), new Decision(Optional.empty(), needs));
    }
    wakeDeferred();
    return Optional.empty();
  }

  /** Signals that all previously admitted pods have been restored. */
  void allKnown() {
    synchronized (decisions) {
      counting = Optional.empty();
    }
    wakeDeferred();
  }

  private void wakeDeferred() {
    List<Runnable> waiting;
    synchronized (decisions) {
      waiting = List.copyOf(deferred.values());
      deferred.clear();
    }
    waiting.forEach(Runnable::run);
  }

  /** Frees the resources of a pod that has terminated or was removed from the node. */
  void release(String uid) {
    synchronized (decisions) {
      deferred.remove(uid);
      Decision old = decisions.get(uid);
      if (old == null || old.needs == null) {
        return;
      }
      decisions.put(uid, new Decision(old.refusal, null));
    }
    wakeDeferred();
  }

  /** Drops the decision for a pod that has been fully cleaned up. */
  void forget(String uid) {
    synchronized (decisions) {
      decisions.remove(uid);
    }
  }
}
