package kontiki.orchestrator.controllers.objectmetrics;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.controllers.OptionalFields;
import org.jspecify.annotations.Nullable;

/** The {@code kube_pod_*} families. They read only fields that the trimmed pod cache keeps. */
final class PodMetrics {
  private static final String CONTAINER = "container";
  private static final List<String> PHASES =
      List.of("Pending", "Succeeded", "Failed", "Unknown", "Running");
  private static final Set<String> REASONS =
      Set.of(
          "Evicted",
          "NodeAffinity",
          "NodeLost",
          "PreemptionByScheduler",
          "SchedulingGated",
          "Shutdown",
          "TerminationByKubelet",
          "UnexpectedAdmissionError");

  private PodMetrics() {}

  static KindMetrics<Pod> pods(Informer<Pod> informer) {
    KindMetrics<Pod> kind = new KindMetrics<>(informer, "pod").withOwners();
    kind.family("info", "The pod's node, addresses and controller.", PodMetrics::info)
        .family(
            "container_resource_requests",
            "Resource requests of a container.",
            resources(ResourceRequirements::getRequests))
        .family(
            "container_resource_limits",
            "Resource limits of a container.",
            resources(ResourceRequirements::getLimits));
    kind.part(Pod::getStatus, PodStatus::new)
        .family(
            "status_phase",
            "1 for the current phase.",
            (status, out) -> out.oneOf("phase", PHASES, status.getPhase()))
        .family("status_ready", "Status of the Ready condition.", PodMetrics::ready)
        .family(
            "status_unschedulable", "1 if the pod cannot be scheduled.", PodMetrics::unschedulable)
        .family(
            "status_reason", "Why the pod was stopped or is not scheduled.", PodMetrics::reasons)
        .family(
            "container_status_ready",
            "1 if the container is ready.",
            containers(
                (c, out) -> out.add(Boolean.TRUE.equals(c.getReady()), CONTAINER, c.getName())))
        .family(
            "container_status_restarts_total",
            "Restarts of the container.",
            containers((c, out) ->
                out.add(OptionalFields.orZero(c.getRestartCount()), CONTAINER, c.getName())))
        .family(
            "container_status_waiting_reason",
            "Why the container is waiting.",
            containers(PodMetrics::waiting))
        .family(
            "container_status_terminated_reason",
            "Why the container terminated.",
            containers((c, out) -> terminated(c, c.getState(), out)))
        .family(
            "container_status_last_terminated_reason",
            "Why the previous run of the container terminated.",
            containers((c, out) -> terminated(c, c.getLastState(), out)))
        .family(
            "init_container_status_waiting_reason",
            "Why the init container is waiting.",
            (status, out) -> status.getInitContainerStatuses().forEach(c -> waiting(c, out)));
    return kind;
  }

  private static void info(Pod pod, Samples out) {
    Optional<OwnerReference> controller = Owners.controllerOf(pod);
    PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
    out.add(
        1,
        "host_ip",
        status.getHostIP(),
        "pod_ip",
        status.getPodIP(),
        "node",
        pod.getSpec().getNodeName(),
        "created_by_kind",
        controller.map(OwnerReference::getKind).orElse(""),
        "created_by_name",
        controller.map(OwnerReference::getName).orElse(""),
        "priority_class",
        pod.getSpec().getPriorityClassName(),
        "host_network",
        String.valueOf(Boolean.TRUE.equals(pod.getSpec().getHostNetwork())));
  }

  private static BiConsumer<Pod, Samples> resources(
      Function<ResourceRequirements, Map<String, Quantity>> amounts) {
    return (pod, out) -> {
      String node = pod.getSpec().getNodeName();
      for (Container container : pod.getSpec().getContainers()) {
        if (container.getResources() != null) {
          out.resources(
              amounts.apply(container.getResources()),
              CONTAINER,
              container.getName(),
              "node",
              node);
        }
      }
    };
  }

  private static BiConsumer<PodStatus, Samples> containers(
      BiConsumer<ContainerStatus, Samples> samples) {
    return (status, out) -> status.getContainerStatuses().forEach(c -> samples.accept(c, out));
  }

  private static void ready(PodStatus status, Samples out) {
    for (PodCondition condition : status.getConditions()) {
      if ("Ready".equals(condition.getType())) {
        out.condition("condition", condition.getStatus());
      }
    }
  }

  private static void unschedulable(PodStatus status, Samples out) {
    for (PodCondition condition : status.getConditions()) {
      if ("PodScheduled".equals(condition.getType()) && "False".equals(condition.getStatus())) {
        out.add(1);
      }
    }
  }

  private static void reasons(PodStatus status, Samples out) {
    String reason = status.getReason();
    if (reason != null && !reason.isEmpty()) {
      out.add(1, "reason", REASONS.contains(reason) ? reason : "Other");
    }
    status.getConditions().forEach(condition -> knownReason(condition.getReason(), out));
    for (ContainerStatus container : status.getContainerStatuses()) {
      if (container.getState() != null && container.getState().getTerminated() != null) {
        knownReason(container.getState().getTerminated().getReason(), out);
      }
    }
  }

  private static void knownReason(@Nullable String reason, Samples out) {
    if (reason != null && REASONS.contains(reason)) {
      out.add(1, "reason", reason);
    }
  }

  private static void waiting(ContainerStatus container, Samples out) {
    ContainerState state = container.getState();
    if (state != null && state.getWaiting() != null) {
      out.add(1, CONTAINER, container.getName(), "reason", state.getWaiting().getReason());
    }
  }

  private static void terminated(
      ContainerStatus container, @Nullable ContainerState state, Samples out) {
    if (state != null && state.getTerminated() != null) {
      out.add(1, CONTAINER, container.getName(), "reason", state.getTerminated().getReason());
    }
  }
}
