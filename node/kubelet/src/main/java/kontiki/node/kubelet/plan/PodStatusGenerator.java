package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodReadinessGate;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.ComposeMetadata;
import kontiki.orchestrator.objects.StartOnAttach;
import org.jspecify.annotations.Nullable;

/** Generates the pod status that the kubelet reports. */
public final class PodStatusGenerator {
  private static final Set<String> KUBELET_CONDITIONS =
      Set.of(
          "PodReadyToStartContainers",
          "Initialized",
          "Ready",
          "ContainersReady",
          "PodScheduled",
          "AllContainersRestarting",
          StartOnAttach.KEY,
          "PodResizePending",
          "PodResizeInProgress");

  /** The condition that marks a termination as a disruption, not a pod failure (KEP-3329). */
  private static final String DISRUPTION_TARGET = "DisruptionTarget";

  /** The reasons for which the kubelet disrupts running pods. */
  private static final Set<String> DISRUPTION_REASONS =
      Set.of("Evicted", "Terminated", "Preempting");

  private final PodStatusInputs inputs;
  private final PodSpec spec;
  private final @Nullable PodStatus previous;

  private PodStatusGenerator(PodStatusInputs inputs) {
    this.inputs = inputs;
    this.spec = inputs.pod().getSpec();
    this.previous = inputs.pod().getStatus();
  }

  /**
   * Generates the status. Conditions owned by other components are preserved, and a transition time
   * changes only when the condition's status does. The status and each condition record the
   * observed generation (KEP-5067).
   *
   * @param runtime the container runtime's name, used as the scheme of container IDs
   */
  public static PodStatus of(PodStatusInputs inputs, String runtime) {
    return new PodStatusGenerator(inputs).status(new ContainerStatusGenerator(inputs, runtime));
  }

  /** Returns the status with the conditions not owned by the kubelet taken from the list. */
  public static PodStatus withExternalConditions(PodStatus own, List<PodCondition> current) {
    List<PodCondition> conditions = new ArrayList<>();
    boolean disrupted = current.stream().anyMatch(one -> one.getType().equals(DISRUPTION_TARGET));
    own.getConditions().stream()
        .filter(condition ->
            KUBELET_CONDITIONS.contains(condition.getType())
                || condition.getType().equals(DISRUPTION_TARGET) && !disrupted)
        .forEach(conditions::add);
    current.stream()
        .filter(condition -> !KUBELET_CONDITIONS.contains(condition.getType()))
        .forEach(conditions::add);
    return new PodStatusBuilder(own).withConditions(conditions).build();
  }

  private PodStatus status(ContainerStatusGenerator statuses) {
    List<ContainerStatus> inits = spec.getInitContainers().stream().map(statuses::ofInit).toList();
    List<String> notInitialized = new ArrayList<>();
    for (int i = 0; i < inits.size(); i++) {
      boolean sidecar = PodSpecContainers.isSidecar(spec.getInitContainers().get(i));
      if (sidecar ? !inits.get(i).getStarted() : !inits.get(i).getReady()) {
        notInitialized.add(inits.get(i).getName());
      }
    }
    boolean initialized =
        notInitialized.isEmpty()
            || spec.getContainers().stream()
                .anyMatch(container -> inputs.runs().newest(container.getName()) != null);
    List<ContainerStatus> mains = spec.getContainers().stream().map(statuses::ofMain).toList();
    String phase = phase(inits, mains);
    // A pod that is deleted before it has started fails, but not because of its containers.
    boolean neverStarted =
        inputs.failure() == null
            && !Pods.isFinished(inputs.pod())
            && PodPhase.of(spec, inits, mains, inputs.stopping()).equals(PodPhase.PENDING);
    PodStatusBuilder status =
        (previous == null ? new PodStatusBuilder() : new PodStatusBuilder(previous))
            .withObservedGeneration(inputs.pod().getMetadata().getGeneration())
            .withPhase(phase)
            .withHostIP(inputs.node().hostIps().getFirst())
            .withHostIPs(inputs.node().hostIps().stream().map(HostIP::new).toList())
            .withInitContainerStatuses(inits)
            .withContainerStatuses(byName(mains))
            .withEphemeralContainerStatuses(
                byName(
                    PodSpecContainers.ephemeral(spec).stream().map(statuses::ofEphemeral).toList()))
            .withConditions(
                conditions(
                    neverStarted ? PodPhase.PENDING : phase,
                    initialized ? List.of() : notInitialized,
                    inits,
                    mains));
    if (previous == null || previous.getStartTime() == null) {
      status.withStartTime(Timestamps.format(inputs.now()));
    }
    if (inputs.failure() != null) {
      status.withReason(inputs.failure().reason()).withMessage(inputs.failure().message());
    }
    boolean admitted =
        !inputs.runs().sandboxes().isEmpty()
            || (previous != null && !previous.getContainerStatuses().isEmpty());
    if (phase.equals(PodPhase.FAILED) && status.hasReason() && !admitted) {
      // Otherwise kubectl would show ContainerCreating forever instead of the rejection reason.
      status.withInitContainerStatuses(List.of()).withContainerStatuses(List.of());
      status
          .withHostIP(null)
          .withHostIPs(List.of())
          .removeMatchingFromConditions(one -> KUBELET_CONDITIONS.contains(one.getType()));
      return status.build();
    } else if (inputs.stopping()) {
      PodStatus before = Objects.requireNonNullElseGet(previous, PodStatus::new);
      status
          .withInitContainerStatuses(TerminatedContainers.finalInitStatuses(before, inits))
          .withContainerStatuses(TerminatedContainers.finalStatuses(before, inits, byName(mains)));
    }
    setPodIps(status);
    return status.build();
  }

  private String phase(List<ContainerStatus> inits, List<ContainerStatus> mains) {
    // A terminal phase is final, even if the container runtime has since removed the containers.
    if (Pods.isFinished(inputs.pod())) {
      return inputs.pod().getStatus().getPhase();
    }
    if (inputs.failure() != null && inputs.runs().isStopped()) {
      return PodPhase.FAILED;
    }
    String phase = PodPhase.of(spec, inits, mains, inputs.stopping());
    if (inputs.stopping() && phase.equals(PodPhase.PENDING)) {
      // Jobs wait for a terminal phase before they remove their finalizer (KEP-3329).
      return PodPhase.FAILED;
    }
    SandboxInstance newest = inputs.runs().newestSandbox();
    if (phase.equals(PodPhase.SUCCEEDED)
        && !inputs.stopping()
        && ComposeMetadata.isKeptAfterExit(inputs.pod())
        && newest != null
        && newest.ready()) {
      return PodPhase.RUNNING;
    }
    if (PodPhase.isTerminal(phase)
        && inits.stream().anyMatch(one -> one.getState().getRunning() != null)) {
      // A terminal phase frees the pod's resources, which a sidecar still uses.
      return mains.stream().anyMatch(PodPhase::everRan) ? PodPhase.RUNNING : PodPhase.PENDING;
    }
    return phase;
  }

  private static List<ContainerStatus> byName(List<ContainerStatus> containers) {
    return containers.stream().sorted(Comparator.comparing(ContainerStatus::getName)).toList();
  }

  private void setPodIps(PodStatusBuilder status) {
    SandboxInstance sandbox = inputs.runs().newestSandbox();
    List<String> ips = List.of();
    if (Boolean.TRUE.equals(spec.getHostNetwork())) {
      ips = inputs.node().hostIps();
    } else if (sandbox != null) {
      ips = firstOfEachFamily(sandbox.ips());
    }
    if (!ips.isEmpty()) {
      status.withPodIP(ips.getFirst()).withPodIPs(ips.stream().map(PodIP::new).toList());
    }
  }

  /** A CNI plugin may assign more addresses than a pod's status can hold. */
  private static List<String> firstOfEachFamily(List<String> ips) {
    Set<IpFamily> seen = new HashSet<>();
    return ips.stream().filter(ip -> seen.add(IpFamily.of(ip))).toList();
  }

  private List<PodCondition> conditions(
      String phase,
      List<String> notInitialized,
      List<ContainerStatus> inits,
      List<ContainerStatus> mains) {
    SandboxInstance sandbox = inputs.runs().newestSandbox();
    boolean sandboxReady =
        sandbox != null && sandbox.ready() && (sandbox.hostNetwork() || !sandbox.ips().isEmpty());
    boolean succeeded = phase.equals(PodPhase.SUCCEEDED);
    List<String> unready = new ArrayList<>();
    for (int i = 0; i < inits.size(); i++) {
      if (PodSpecContainers.isSidecar(spec.getInitContainers().get(i))
          && !inits.get(i).getReady()) {
        unready.add(inits.get(i).getName());
      }
    }
    mains.stream().filter(s -> !s.getReady()).forEach(s -> unready.add(s.getName()));

    List<PodCondition> conditions = new ArrayList<>();
    conditions.add(
        sandboxReady
            ? condition("PodReadyToStartContainers", true, null, null)
            : condition(
                "PodReadyToStartContainers", false, "PodSandboxNotReady", whyNotReady(sandbox)));
    if (succeeded) {
      conditions.add(condition("Initialized", true, "PodCompleted", null));
      conditions.add(condition("Ready", false, "PodCompleted", null));
      conditions.add(condition("ContainersReady", false, "PodCompleted", null));
    } else {
      conditions.add(
          notInitialized.isEmpty()
              ? condition("Initialized", true, null, null)
              : condition(
                  "Initialized",
                  false,
                  "ContainersNotInitialized",
                  "containers with incomplete status: " + bracketed(notInitialized)));
      PodCondition containersReady = containersReady(phase, unready);
      conditions.add(ready(containersReady));
      conditions.add(containersReady);
    }
    conditions.add(condition("PodScheduled", true, null, null));
    if (PodSpecContainers.startsOnAttach(inputs.pod())) {
      conditions.add(condition(StartOnAttach.KEY, true, null, null));
    }
    if (RestartRules.canRestartAll(spec)) {
      conditions.add(allContainersRestarting(phase));
    }
    if (previous != null) {
      previous.getConditions().stream()
          .filter(condition -> !KUBELET_CONDITIONS.contains(condition.getType()))
          .forEach(conditions::add);
    }
    PodStatusInputs.StatusReason failure = inputs.failure();
    if (failure != null
        && DISRUPTION_REASONS.contains(failure.reason())
        && !failure.causedByPod()
        && !inputs.runs().containers().isEmpty()) {
      conditions.removeIf(condition -> condition.getType().equals(DISRUPTION_TARGET));
      conditions.add(condition(DISRUPTION_TARGET, true, "TerminationByKubelet", failure.message()));
    }
    return conditions;
  }

  private PodCondition allContainersRestarting(String phase) {
    String type = "AllContainersRestarting";
    if (PodPhase.isTerminal(phase)) {
      return condition(
          type, false, phase.equals(PodPhase.FAILED) ? "PodFailed" : "PodCompleted", null);
    }
    return inputs.runs().resetting().isEmpty()
        ? condition(type, false, null, null)
        : condition(
            type, true, "RestartAllContainersStarted", "container exited with restart policy rule");
  }

  private PodCondition containersReady(String phase, List<String> unready) {
    if (phase.equals(PodPhase.FAILED)) {
      return condition("ContainersReady", false, "PodFailed", null);
    }
    return unready.isEmpty()
        ? condition("ContainersReady", true, null, null)
        : condition(
            "ContainersReady",
            false,
            "ContainersNotReady",
            "containers with unready status: " + bracketed(unready));
  }

  /** Returns the Ready condition, which requires ContainersReady and all readiness gates. */
  private PodCondition ready(PodCondition containersReady) {
    if (!containersReady.getStatus().equals("True")) {
      return condition("Ready", false, containersReady.getReason(), containersReady.getMessage());
    }
    for (PodReadinessGate gate : spec.getReadinessGates()) {
      PodCondition condition = Pods.condition(inputs.pod(), gate.getConditionType()).orElse(null);
      if (condition == null || !"True".equals(condition.getStatus())) {
        String subject = "pod readiness gate \"" + gate.getConditionType() + "\"";
        String message =
            condition == null
                ? "corresponding condition of " + subject + " does not exist."
                : "the status of " + subject + " is not \"True\", but " + condition.getStatus();
        return condition("Ready", false, "ReadinessGatesNotReady", message);
      }
    }
    return condition("Ready", true, null, null);
  }

  private PodCondition condition(
      String type, boolean value, @Nullable String reason, @Nullable String message) {
    String status = value ? "True" : "False";
    PodCondition old = Pods.condition(inputs.pod(), type).orElse(null);
    String transitionTime =
        old != null
                && Objects.equals(old.getStatus(), status)
                && old.getLastTransitionTime() != null
            ? old.getLastTransitionTime()
            : Timestamps.format(inputs.now());
    return new PodConditionBuilder()
        .withType(type)
        .withStatus(status)
        .withReason(reason)
        .withMessage(message)
        .withObservedGeneration(inputs.pod().getMetadata().getGeneration())
        .withLastTransitionTime(transitionTime)
        .build();
  }

  private static String bracketed(List<String> names) {
    return "[" + String.join(" ", names) + "]";
  }

  private static String whyNotReady(@Nullable SandboxInstance sandbox) {
    if (sandbox == null) {
      return "no pod sandbox exists";
    }
    return sandbox.ready() ? "pod sandbox has no IP address" : "pod sandbox is not ready";
  }
}
