package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.NodeSelectors;

/**
 * Minimal fake nodes and their scheduler. They start the pods bound to them and stop deleted pods.
 */
final class SimulatedNodes {
  private static final Duration HEARTBEATS = Duration.ofSeconds(10);

  private final ApiClient client;
  private final InstantSource clock;
  private final RandomGenerator random;
  private Function<Pod, Optional<Integer>> exits = pod -> Optional.empty();
  private Predicate<Pod> healthy = pod -> true;
  private BooleanSupplier idleAction = () -> false;
  private boolean stopped;
  private int address;
  private Instant heartbeat;

  SimulatedNodes(ApiClient client, InstantSource clock, RandomGenerator random) {
    this.client = client;
    this.clock = clock;
    this.random = random;
    this.heartbeat = clock.instant();
  }

  /** Sets the function that gives the exit code, if any, with which a running pod terminates. */
  void exits(Function<Pod, Optional<Integer>> code) {
    this.exits = code;
  }

  /** Sets which pods are reported as ready. */
  void healthy(Predicate<Pod> which) {
    this.healthy = which;
  }

  /**
   * Sets an action to run when the nodes are idle. It returns false if it has nothing to do either.
   */
  void idleAction(BooleanSupplier act) {
    this.idleAction = act;
  }

  /** Stops binding, starting and terminating pods. */
  void stop() {
    stopped = true;
  }

  void add(String name) {
    Node node =
        new NodeBuilder()
            .withNewMetadata()
            .withName(name)
            .endMetadata()
            .withNewStatus()
            .addNewCondition()
            .withType("Ready")
            .withStatus("True")
            .withLastHeartbeatTime(Timestamps.format(clock.instant()))
            .endCondition()
            .endStatus()
            .build();
    client.resource(Node.class).create(node);
  }

  /** Sends node heartbeats. Returns false if they were sent recently. */
  boolean sendHeartbeats() {
    if (clock.instant().isBefore(heartbeat.plus(HEARTBEATS))) {
      return false;
    }
    heartbeat = clock.instant();
    Resource<Node> nodes = client.resource(Node.class);
    for (Node node : nodes.listAll(ListOptions.ALL).items()) {
      node.getStatus()
          .getConditions()
          .forEach(condition -> condition.setLastHeartbeatTime(Timestamps.format(heartbeat)));
      nodes.updateStatus(node);
    }
    return true;
  }

  /** Binds, starts or terminates one pod. Returns false if there is nothing to do. */
  boolean act() {
    if (stopped) {
      return false;
    }
    return client.resource(Pod.class).listAll(ListOptions.ALL).items().stream()
            .anyMatch(this::actOn)
        || idleAction.getAsBoolean();
  }

  private boolean actOn(Pod pod) {
    Resource<Pod> there = client.resource(Pod.class).inNamespace(pod.getMetadata().getNamespace());
    String name = pod.getMetadata().getName();
    List<Node> nodes = client.resource(Node.class).listAll(ListOptions.ALL).items();
    if (Pods.isTerminating(pod) && !Pods.nodeName(pod).isEmpty()) {
      return stop(there, pod);
    }
    if (Pods.isTerminating(pod) || nodes.isEmpty() || random.nextInt(4) == 0) {
      return false;
    }
    if (Pods.nodeName(pod).isEmpty()) {
      List<String> fitting =
          nodes.stream()
              .filter(node -> NodeSelectors.matches(pod.getSpec(), node))
              .map(node -> node.getMetadata().getName())
              .toList();
      if (fitting.isEmpty()) {
        return false;
      }
      String node = fitting.get(random.nextInt(fitting.size()));
      there.subresource("POST", name, "binding", Map.of("target", Map.of("name", node)));
      return true;
    }
    boolean turned = Pods.phase(pod).equals("Running") && Pods.isReady(pod) != healthy.test(pod);
    if (Pods.phase(pod).equals("Pending") || turned) {
      report(there, pod);
      return true;
    }
    Optional<Integer> code = Pods.isFinished(pod) ? Optional.empty() : exits.apply(pod);
    code.ifPresent(value -> exit(there, pod, value));
    return code.isPresent();
  }

  /**
   * Stops a terminating pod and confirms its deletion. Returns false if a finalizer still blocks
   * it.
   */
  private boolean stop(Resource<Pod> there, Pod pod) {
    if (!Pods.isFinished(pod)) {
      exit(there, pod, 143);
      return true;
    }
    if (Long.valueOf(0).equals(pod.getMetadata().getDeletionGracePeriodSeconds())) {
      return false;
    }
    there.deleteIfPresent(
        pod.getMetadata().getName(), DeleteOptions.force(pod.getMetadata().getUid()));
    return true;
  }

  private void exit(Resource<Pod> there, Pod pod, int code) {
    ContainerState state =
        new ContainerStateBuilder()
            .withNewTerminated()
            .withExitCode(code)
            .withFinishedAt(Timestamps.format(clock.instant()))
            .endTerminated()
            .build();
    PodStatus status =
        new PodStatusBuilder()
            .withPhase(code == 0 ? "Succeeded" : "Failed")
            .withConditions(
                pod.getStatus().getConditions().stream()
                    .filter(condition -> !condition.getType().equals("Ready"))
                    .toList())
            .addToConditions(
                new PodConditionBuilder().withType("Ready").withStatus("False").build())
            .withContainerStatuses(
                pod.getSpec().getContainers().stream()
                    .map(c ->
                        new ContainerStatusBuilder().withName(c.getName()).withState(state).build())
                    .toList())
            .build();
    there.mergePatchStatus(pod.getMetadata().getName(), Map.of("status", status));
  }

  private void report(Resource<Pod> there, Pod pod) {
    String known = pod.getStatus() == null ? null : pod.getStatus().getPodIP();
    try {
      pod.setStatus(
          new PodStatusBuilder()
              .withPhase("Running")
              .withStartTime(pod.getMetadata().getCreationTimestamp())
              .withPodIP(known != null ? known : "10.244.0." + (++address % 250 + 1))
              .withConditions(
                  new PodConditionBuilder()
                      .withType("Ready")
                      .withStatus(healthy.test(pod) ? "True" : "False")
                      .withLastTransitionTime(Timestamps.format(clock.instant()))
                      .build())
              .build());
      there.updateStatus(pod);
    } catch (ApiException e) {
      if (!e.isConflict()) {
        throw e;
      }
    }
  }
}
