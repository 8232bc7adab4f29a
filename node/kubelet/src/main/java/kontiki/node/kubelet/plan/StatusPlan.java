package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HostIPBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodIPBuilder;
import io.fabric8.kubernetes.api.model.PodReadinessGate;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Generates the pod status that the kubelet reports. */
public final class StatusPlan {
  private static final Set<String> OWN_CONDITIONS =
      Set.of(
          "PodReadyToStartContainers",
          "Initialized",
          "Ready",
          "ContainersReady",
          "PodScheduled",
          "PodResizePending",
          "PodResizeInProgress");

  /**
   * The condition that marks a termination as a disruption rather than a pod failure (KEP-3329).
   */
  private static final String DISRUPTED = "DisruptionTarget";

  /** The reasons for which the kubelet disrupts running pods. */
  private static final Set<String> DISRUPTIONS = Set.of("Evicted", "Terminated");

  private final StatusFacts facts;
  private final PodSpec spec;
  private final @Nullable PodStatus before;

  private StatusPlan(StatusFacts facts) {
    this.facts = facts;
    this.spec = facts.pod().getSpec();
    this.before = facts.pod().getStatus();
  }

  /**
   * Generates the status. Conditions owned by other components are preserved, and a transition time
   * changes only when the condition's status does. The status and each condition record the
   * observed generation (KEP-5067).
   *
   * @param runtime the container runtime's name, used as the scheme of container IDs
   */
  public static PodStatus of(StatusFacts facts, String runtime) {
    return new StatusPlan(facts).status(new ContainerStatuses(facts, runtime));
  }

  /**
   * Returns the status with the conditions that the kubelet does not own taken from the given list.
   */
  public static PodStatus withConditionsOfOthers(PodStatus own, List<PodCondition> known) {
    List<PodCondition> conditions = new ArrayList<>();
    boolean disrupted = known.stream().anyMatch(one -> one.getType().equals(DISRUPTED));
    own.getConditions().stream()
        .filter(condition ->
            OWN_CONDITIONS.contains(condition.getType())
                || condition.getType().equals(DISRUPTED) && !disrupted)
        .forEach(conditions::add);
    known.stream()
        .filter(condition -> !OWN_CONDITIONS.contains(condition.getType()))
        .forEach(conditions::add);
    return new PodStatusBuilder(own).withConditions(conditions).build();
  }

  private PodStatus status(ContainerStatuses statuses) {
    List<ContainerStatus> inits = Containers.inits(spec).stream().map(statuses::ofInit).toList();
    List<String> notInitialized = new ArrayList<>();
    for (int i = 0; i < inits.size(); i++) {
      boolean sidecar = Containers.sidecar(Containers.inits(spec).get(i));
      if (sidecar ? !inits.get(i).getStarted() : !inits.get(i).getReady()) {
        notInitialized.add(inits.get(i).getName());
      }
    }
    boolean initialized =
        notInitialized.isEmpty()
            || spec.getContainers().stream()
                .anyMatch(container -> facts.runs().newest(container.getName()) != null);
    List<ContainerStatus> mains =
        spec.getContainers().stream()
            .map(container -> statuses.ofMain(container, initialized))
            .toList();
    String phase = phase(inits, mains);
    PodStatusBuilder status =
        (before == null ? new PodStatusBuilder() : new PodStatusBuilder(before))
            .withObservedGeneration(facts.pod().getMetadata().getGeneration())
            .withPhase(phase)
            .withHostIP(facts.hostIps().getFirst())
            .withHostIPs(
                facts.hostIps().stream().map(ip -> new HostIPBuilder().withIp(ip).build()).toList())
            .withInitContainerStatuses(inits)
            .withContainerStatuses(mains)
            .withEphemeralContainerStatuses(
                Containers.ephemeral(spec).stream().map(statuses::ofEphemeral).toList())
            .withConditions(
                conditions(phase, initialized ? List.of() : notInitialized, inits, mains));
    if (before == null || before.getStartTime() == null) {
      status.withStartTime(ContainerStatuses.time(facts.now()));
    }
    if (facts.failure() != null) {
      status.withReason(facts.failure().reason()).withMessage(facts.failure().message());
    }
    if (phase.equals(PodPhase.FAILED) && status.hasReason() && neverRan(inits) && neverRan(mains)) {
      // Otherwise kubectl would show ContainerCreating forever instead of the rejection reason.
      status.withInitContainerStatuses(List.of()).withContainerStatuses(List.of());
    }
    addresses(status);
    return status.build();
  }

  private String phase(List<ContainerStatus> inits, List<ContainerStatus> mains) {
    // A terminal phase is final, even if the container runtime has since removed the containers.
    if (PodPhase.isOver(facts.pod())) {
      return facts.pod().getStatus().getPhase();
    }
    if (facts.failure() != null && facts.runs().stopped()) {
      return PodPhase.FAILED;
    }
    String phase = PodPhase.of(spec, inits, mains, facts.stopping());
    if (facts.stopping() && phase.equals(PodPhase.PENDING)) {
      // Jobs wait for a terminal phase before they remove their finalizer (KEP-3329).
      return PodPhase.FAILED;
    }
    if (PodPhase.over(phase)
        && inits.stream().anyMatch(one -> one.getState().getRunning() != null)) {
      // A terminal phase frees the pod's resources, which a sidecar still uses.
      return mains.stream().anyMatch(PodPhase::everRan) ? PodPhase.RUNNING : PodPhase.PENDING;
    }
    return phase;
  }

  private static boolean neverRan(List<ContainerStatus> containers) {
    return containers.stream()
        .allMatch(one -> one.getContainerID() == null && one.getState().getWaiting() != null);
  }

  private void addresses(PodStatusBuilder status) {
    SandboxRun sandbox = facts.runs().newestSandbox();
    List<String> ips = List.of();
    if (Boolean.TRUE.equals(spec.getHostNetwork())) {
      ips = facts.hostIps();
    } else if (sandbox != null) {
      ips = sandbox.ips();
    }
    if (!ips.isEmpty()) {
      status
          .withPodIP(ips.getFirst())
          .withPodIPs(ips.stream().map(ip -> new PodIPBuilder().withIp(ip).build()).toList());
    }
  }

  private List<PodCondition> conditions(
      String phase,
      List<String> notInitialized,
      List<ContainerStatus> inits,
      List<ContainerStatus> mains) {
    SandboxRun sandbox = facts.runs().newestSandbox();
    boolean sandboxReady =
        sandbox != null && sandbox.ready() && (sandbox.hostNetwork() || !sandbox.ips().isEmpty());
    boolean succeeded = phase.equals(PodPhase.SUCCEEDED);
    List<String> unready = new ArrayList<>();
    for (int i = 0; i < inits.size(); i++) {
      if (Containers.sidecar(Containers.inits(spec).get(i)) && !inits.get(i).getReady()) {
        unready.add(inits.get(i).getName());
      }
    }
    mains.stream().filter(s -> !s.getReady()).forEach(s -> unready.add(s.getName()));

    List<PodCondition> conditions = new ArrayList<>();
    conditions.add(condition("PodReadyToStartContainers", sandboxReady, null, null));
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
    if (before != null && before.getConditions() != null) {
      before.getConditions().stream()
          .filter(condition -> !OWN_CONDITIONS.contains(condition.getType()))
          .forEach(conditions::add);
    }
    StatusFacts.Waiting failure = facts.failure();
    if (failure != null
        && DISRUPTIONS.contains(failure.reason())
        && !failure.isOwnFault()
        && !facts.runs().containers().isEmpty()) {
      conditions.removeIf(condition -> condition.getType().equals(DISRUPTED));
      conditions.add(condition(DISRUPTED, true, "TerminationByKubelet", failure.message()));
    }
    return conditions;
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
    List<PodReadinessGate> gates =
        spec.getReadinessGates() == null ? List.of() : spec.getReadinessGates();
    for (PodReadinessGate gate : gates) {
      PodCondition condition = find(gate.getConditionType());
      if (condition == null) {
        return condition(
            "Ready",
            false,
            "ReadinessGatesNotReady",
            "corresponding condition of pod readiness gate \""
                + gate.getConditionType()
                + "\" does not exist.");
      }
      if (!"True".equals(condition.getStatus())) {
        return condition(
            "Ready",
            false,
            "ReadinessGatesNotReady",
            "the status of pod readiness gate \""
                + gate.getConditionType()
                + "\" is not \"True\", but "
                + condition.getStatus());
      }
    }
    return condition("Ready", true, null, null);
  }

  private PodCondition condition(
      String type, boolean is, @Nullable String reason, @Nullable String message) {
    String status = is ? "True" : "False";
    PodCondition old = find(type);
    String since =
        old != null
                && Objects.equals(old.getStatus(), status)
                && old.getLastTransitionTime() != null
            ? old.getLastTransitionTime()
            : ContainerStatuses.time(facts.now());
    return new PodConditionBuilder()
        .withType(type)
        .withStatus(status)
        .withReason(reason)
        .withMessage(message)
        .withObservedGeneration(facts.pod().getMetadata().getGeneration())
        .withLastTransitionTime(since)
        .build();
  }

  private @Nullable PodCondition find(String type) {
    if (before == null || before.getConditions() == null) {
      return null;
    }
    return before.getConditions().stream()
        .filter(condition -> condition.getType().equals(type))
        .findFirst()
        .orElse(null);
  }

  private static String bracketed(List<String> names) {
    return "[" + String.join(" ", names) + "]";
  }
}
