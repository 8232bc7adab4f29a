package kontiki.node.kubelet.pod;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.node.kubelet.dra.PodClaims;
import kontiki.node.kubelet.node.PodAdmitHandler;
import kontiki.node.kubelet.plan.AdmissionResult;
import kontiki.node.kubelet.plan.KubeletPodSpecLimits;
import kontiki.node.kubelet.plan.PodAdmissionChecks;
import kontiki.node.kubelet.plan.PodKillRequest;
import kontiki.node.kubelet.plan.PodResizePlanner;
import kontiki.node.kubelet.plan.PodResourceRequests;
import kontiki.node.kubelet.plan.PodRuntimeState;
import kontiki.node.kubelet.plan.PodStatusInputs.StatusReason;
import kontiki.node.kubelet.plan.PreemptionPlanner;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.node.kubelet.settings.SysctlAllowlist;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.client.Pods;
import org.jspecify.annotations.Nullable;

/**
 * Admits or rejects pods and tracks the resources allocated to them. Each pod is decided once, and
 * a pod admitted before a kubelet restart stays admitted. Thread-safe.
 */
final class PodAdmissionManager {
  static final StatusReason STARTING =
      new StatusReason("Deferred", "The node has not finished syncing its pods");

  /** A tenant's long grace period must not hold up a critical pod. */
  private static final PodKillRequest PREEMPTION =
      new PodKillRequest(
          new StatusReason("Preempting", "Preempted in order to admit critical pod"), 30);

  private final PodWorkers pods;
  private final PodRuntimeManager runtime;
  private final RuntimeFeatureDetector features;
  private final PodAdmitHandler admitHandler;
  private final PodEventSink events;
  private final Amounts allocatable;
  private final SysctlAllowlist sysctls;

  /** Decisions by pod UID. */
  @GuardedBy("decisions")
  private final Map<String, Decision> decisions = new LinkedHashMap<>();

  /** The preempted pods that are still stopping, by UID. */
  @GuardedBy("decisions")
  private final Map<String, Preemption> preempted = new HashMap<>();

  private record Preemption(String criticalUid, long startNanos) {
    /** A container can hang in the kernel, so the wait is limited. */
    boolean delays(String uid) {
      return criticalUid.equals(uid)
          && System.nanoTime() - startNanos
              < TimeUnit.SECONDS.toNanos(2 * PREEMPTION.maxGraceSeconds());
    }
  }

  /** Wake-up callbacks of pods with a deferred resize, by UID. */
  @GuardedBy("decisions")
  private final Map<String, Runnable> deferred = new LinkedHashMap<>();

  /** Defers all resizes until every pod on the node is known. */
  @GuardedBy("decisions")
  private Optional<StatusReason> startupDeferral = Optional.of(STARTING);

  /** An admission decision and the resources that the pod holds, or null if it holds none. */
  private record Decision(
      Optional<StatusReason> rejection, @Nullable PodResourceRequests requests) {}

  PodAdmissionManager(
      PodRuntimeManager runtime,
      PodAdmitHandler admitHandler,
      PodWorkers pods,
      Map<String, Quantity> allocatable,
      SysctlAllowlist sysctls) {
    this.sysctls = sysctls;
    this.runtime = runtime;
    this.features = runtime.features();
    this.admitHandler = admitHandler;
    this.events = runtime.events();
    this.pods = pods;
    this.allocatable = PodResourceRequests.amounts(allocatable);
  }

  /** Accounts for a pod admitted before a kubelet restart, ahead of any new admission. */
  void restore(Pod pod) {
    PodStatus status = pod.getStatus();
    if (status != null && status.getStartTime() != null) {
      Decision admitted =
          new Decision(Optional.empty(), Pods.isFinished(pod) ? null : allocatedRequests(pod));
      synchronized (decisions) {
        decisions.putIfAbsent(pod.getMetadata().getUid(), admitted);
      }
    }
  }

  /** Returns the resources allocated according to the pod's status; the spec may request more. */
  private static PodResourceRequests allocatedRequests(Pod pod) {
    Map<String, ResourceRequirements> allocated =
        new LinkedHashMap<>(PodResizePlanner.resources(pod.getSpec()));
    Stream.concat(
            pod.getStatus().getInitContainerStatuses().stream(),
            pod.getStatus().getContainerStatuses().stream())
        .filter(one -> !one.getAllocatedResources().isEmpty())
        .forEach(one ->
            allocated.replace(
                one.getName(),
                new ResourceRequirementsBuilder()
                    .withRequests(one.getAllocatedResources())
                    .build()));
    PodResourceRequests requests =
        PodResourceRequests.of(PodResizePlanner.with(pod, allocated).getSpec());
    return pod.getSpec().getResources() == null
        ? requests
        : new PodResourceRequests(
            PodResourceRequests.amounts(pod.getStatus().getAllocatedResources())
                .orElse(requests.amounts()),
            requests.ports());
  }

  AdmissionResult admit(Pod pod, PodRuntimeState runs) {
    StatusReason rejection = decide(pod, runs);
    if (rejection != null) {
      return new AdmissionResult.Rejected(rejection);
    } else if (!runs.sandboxes().isEmpty()) {
      return new AdmissionResult.Admitted();
    }
    String uid = pod.getMetadata().getUid();
    synchronized (decisions) {
      if (preempted.values().stream().anyMatch(victim -> victim.delays(uid))) {
        return new AdmissionResult.Deferred("waiting for preempted pods to stop");
      }
    }
    AdmissionResult placement;
    try {
      placement = runtime.allocators().topology().admit(pod, this::holdsResources);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    if (!(placement instanceof AdmissionResult.Rejected(StatusReason cause))) {
      return placement;
    }
    var reason = new StatusReason(cause.reason(), "Pod was rejected: " + cause.message());
    synchronized (decisions) {
      decisions.put(uid, new Decision(Optional.of(reason), null));
    }
    events.warning(pod, null, reason.reason(), reason.message());
    return new AdmissionResult.Rejected(reason);
  }

  private boolean holdsResources(String uid) {
    synchronized (decisions) {
      Decision decision = decisions.get(uid);
      return decision != null && decision.requests != null;
    }
  }

  private @Nullable StatusReason decide(Pod pod, PodRuntimeState runs) {
    String uid = pod.getMetadata().getUid();
    synchronized (decisions) {
      Decision decided = decisions.get(uid);
      if (decided != null) {
        return decided.rejection.orElse(null);
      }
    }
    PodAdmissionChecks.NodeFeatures nodeFeatures = features.detect();
    PodResourceRequests requests = PodResourceRequests.of(pod.getSpec());
    if (!runs.sandboxes().isEmpty()) {
      // The pod was admitted before the kubelet restarted.
      synchronized (decisions) {
        decisions.put(uid, new Decision(Optional.empty(), requests));
      }
      return null;
    }
    Optional<StatusReason> handlerRejection =
        admitHandler
            .admissionFailure(pod)
            .or(() ->
                runtime
                    .userNamespaceError(pod)
                    .map(error -> new StatusReason("UserNamespacesNotSupported", error)));
    boolean extended =
        requests.amounts().names().stream().anyMatch(PodResourceRequests::isExtended);
    Amounts available =
        requests
            .effectiveAllocatable(
                extended ? allocatable.orElse(admitHandler.extendedResources(pod)) : allocatable)
            .only(resource -> !PodClaims.provides(pod, resource));
    List<Pod> running = StaticMirrorCriticalPods.isCritical(pod) ? pods.pods() : List.of();
    List<Pod> victims = new ArrayList<>();
    Optional<StatusReason> reason;
    synchronized (decisions) {
      List<PodResourceRequests> others =
          decisions.values().stream().map(Decision::requests).filter(Objects::nonNull).toList();
      reason =
          handlerRejection
              .or(() -> PodAdmissionChecks.check(pod, nodeFeatures))
              .or(() -> PodAdmissionChecks.checkSysctls(pod, sysctls));
      if (reason.isEmpty()) {
        reason = PodAdmissionChecks.checkResources(requests, others, available);
        // Preemption does not resolve a conflict of host ports.
        if (reason.isPresent()
            && PodAdmissionChecks.checkResources(requests, others, Amounts.NONE).isEmpty()) {
          victims.addAll(preempt(pod, running, requests.missing(others, available)));
          reason = victims.isEmpty() ? reason : Optional.empty();
        }
      }
      reason =
          reason.map(one -> new StatusReason(one.reason(), "Pod was rejected: " + one.message()));
      decisions.put(uid, new Decision(reason, reason.isEmpty() ? requests : null));
    }
    reason.ifPresent(rejected -> events.warning(pod, null, rejected.reason(), rejected.message()));
    for (Pod victim : victims) {
      events.warning(victim, null, PREEMPTION.reason().reason(), PREEMPTION.reason().message());
      pods.requestKill(victim.getMetadata().getUid(), PREEMPTION);
    }
    return reason.orElse(null);
  }

  /** Takes the resources of the pods that have to stop, and returns them. */
  @GuardedBy("decisions")
  private List<Pod> preempt(Pod critical, List<Pod> running, Amounts missing) {
    List<PreemptionPlanner.Candidate> candidates = new ArrayList<>();
    for (Pod pod : running) {
      Decision decision = decisions.get(pod.getMetadata().getUid());
      if (decision != null && decision.requests != null) {
        candidates.add(new PreemptionPlanner.Candidate(pod, decision.requests.amounts()));
      }
    }
    List<Pod> victims = PreemptionPlanner.victims(critical, candidates, missing);
    for (Pod victim : victims) {
      decisions.put(victim.getMetadata().getUid(), new Decision(Optional.empty(), null));
      preempted.put(
          victim.getMetadata().getUid(),
          new Preemption(critical.getMetadata().getUid(), System.nanoTime()));
    }
    return victims;
  }

  /**
   * Emits warnings for fields of an admitted pod that have no effect. Ephemeral containers can add
   * more.
   */
  void warnAboutIgnoredFields(Pod pod) {
    if (PodAdmissionChecks.hasSeLinuxOptions(pod.getSpec()) && !features.detect().seLinux()) {
      events.warning(
          pod,
          null,
          "SELinuxDisabled",
          "seLinuxOptions have no effect: SELinux is not enabled on the host or in its container"
              + " runtime");
    }
    if (pod.getSpec().getEphemeralContainers().size()
        > KubeletPodSpecLimits.MAX_EPHEMERAL_CONTAINERS) {
      events.warning(
          pod,
          null,
          "PodTooLarge",
          "Only the first %d ephemeral containers of a pod are started; recreate the pod to add more"
              .formatted(KubeletPodSpecLimits.MAX_EPHEMERAL_CONTAINERS));
    }
  }

  /** Returns why the network is not ready for an admitted pod's sandbox, and emits an event. */
  Optional<String> networkError(Pod pod) {
    if (Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
      return Optional.empty();
    }
    Optional<String> error =
        admitHandler
            .networkError()
            .or(features::networkError)
            .map("network is not ready: "::concat);
    error.ifPresent(message -> events.warning(pod, null, "NetworkNotReady", message));
    return error;
  }

  /**
   * Allocates the resources that an admitted pod now requests, if they fit.
   *
   * @param wake called once when resources may have become free, if they do not fit now
   * @return the reason for the PodResizePending condition, or empty if the resources were allocated
   */
  Optional<StatusReason> resize(Pod pod, Runnable wake) {
    PodResourceRequests requests = PodResourceRequests.of(pod.getSpec());
    synchronized (decisions) {
      List<PodResourceRequests> others =
          decisions.entrySet().stream()
              .filter(one -> !one.getKey().equals(pod.getMetadata().getUid()))
              .map(one -> one.getValue().requests)
              .filter(Objects::nonNull)
              .toList();
      Optional<StatusReason> reason =
          PodAdmissionChecks.checkCapacity(requests, allocatable)
              .or(() ->
                  PodAdmissionChecks.checkResources(requests, others, allocatable)
                      .map(insufficient -> new StatusReason("Deferred", insufficient.message())))
              .or(() -> startupDeferral);
      if (reason.isPresent()) {
        deferred.put(pod.getMetadata().getUid(), wake);
        return reason;
      }
      decisions.put(pod.getMetadata().getUid(), new Decision(Optional.empty(), requests));
    }
    wakeDeferred();
    return Optional.empty();
  }

  /** Signals that all previously admitted pods have been restored. */
  void markSourcesReady() {
    synchronized (decisions) {
      startupDeferral = Optional.empty();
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
      preempted.remove(uid);
      Decision old = decisions.get(uid);
      if (old == null || old.requests == null) {
        return;
      }
      decisions.put(uid, new Decision(old.rejection, null));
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
