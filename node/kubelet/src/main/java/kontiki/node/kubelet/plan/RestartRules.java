package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerRestartRule;
import io.fabric8.kubernetes.api.model.ContainerRestartRuleOnExitCodes;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a container restarts: by its first matching rule, else by its own policy, else by
 * the pod's (KEP-5307, KEP-5532). Pure.
 */
public final class RestartRules {
  private static final String RESTART_ALL = "RestartAllContainers";

  private RestartRules() {}

  static RestartPolicy policy(PodSpec spec, Container container) {
    RestartPolicy ofPod = parse(spec.getRestartPolicy(), RestartPolicy.ALWAYS);
    return parse(container.getRestartPolicy(), ofPod);
  }

  private static RestartPolicy parse(@Nullable String policy, RestartPolicy ifUnset) {
    return switch (policy) {
      case "Always" -> RestartPolicy.ALWAYS;
      case "OnFailure" -> RestartPolicy.ON_FAILURE;
      case "Never" -> RestartPolicy.NEVER;
      case null, default -> ifUnset;
    };
  }

  static boolean restarts(PodSpec spec, Container container, int exitCode) {
    return action(container, exitCode).isPresent() || policy(spec, container).restarts(exitCode);
  }

  static boolean restartsAll(Container container, int exitCode) {
    return action(container, exitCode).filter(RESTART_ALL::equals).isPresent();
  }

  /** Returns whether an init container that exits with this code fails its pod. */
  static boolean failsPod(PodSpec spec, Container init, int exitCode) {
    return exitCode != 0 && !restarts(spec, init, exitCode);
  }

  /** Returns whether the container is certain to run only once. */
  public static boolean neverRestarts(PodSpec spec, Container container) {
    return policy(spec, container) == RestartPolicy.NEVER
        && container.getRestartPolicyRules().isEmpty()
        && !canRestartAll(spec);
  }

  /** Returns whether only sidecars restart, so that the pod gets no second sandbox. */
  static boolean neverRestarts(PodSpec spec) {
    return Stream.concat(
            spec.getContainers().stream(),
            spec.getInitContainers().stream().filter(init -> !PodSpecContainers.isSidecar(init)))
        .allMatch(one -> neverRestarts(spec, one));
  }

  static boolean canRestartAll(PodSpec spec) {
    return PodSpecContainers.all(spec).stream()
        .flatMap(one -> one.getRestartPolicyRules().stream())
        .anyMatch(rule -> RESTART_ALL.equals(rule.getAction()));
  }

  /**
   * Returns the IDs of the instances to reset if a container has newly exited with a rule that
   * restarts all.
   */
  public static List<String> instancesToReset(PodSpec spec, PodRuntimeState runs) {
    SandboxInstance sandbox = runs.newestSandbox();
    List<Container> all = PodSpecContainers.all(spec);
    boolean triggered =
        sandbox != null
            && all.stream()
                .filter(one -> !one.getRestartPolicyRules().isEmpty())
                .anyMatch(one -> {
                  ContainerInstance run = runs.newestIn(sandbox.id(), one.getName());
                  return run != null
                      && run.exited()
                      && restartsAll(one, run.exit().code())
                      && !(isSidecar(spec, one) && stoppedWithPod(spec, runs, sandbox, run));
                });
    return triggered
        ? all.stream()
            .flatMap(one -> runs.instancesOf(one.getName()).stream())
            .map(ContainerInstance::id)
            .toList()
        : List.of();
  }

  private static boolean isSidecar(PodSpec spec, Container container) {
    return PodSpecContainers.isSidecar(container)
        && spec.getInitContainers().stream()
            .anyMatch(init -> init.getName().equals(container.getName()));
  }

  /**
   * Returns whether a sidecar exited with its sandbox, or after the pod's result was decided. An
   * earlier kubelet may have stopped it.
   */
  private static boolean stoppedWithPod(
      PodSpec spec, PodRuntimeState runs, SandboxInstance sandbox, ContainerInstance sidecar) {
    Instant exitedAt = Objects.requireNonNullElse(sidecar.times().finishedAt(), Instant.MAX);
    Function<Container, Optional<ContainerInstance>> finalRun =
        one ->
            Optional.ofNullable(runs.newest(one.getName()))
                .filter(run ->
                    !runs.reset().contains(run.id()) && !runs.restarting().contains(run.id()))
                .filter(run -> run.exited() && !restarts(spec, one, run.exit().code()))
                .filter(run ->
                    !Objects.requireNonNullElse(run.times().finishedAt(), Instant.MIN)
                        .isAfter(exitedAt));
    return !sandbox.ready()
        || spec.getContainers().stream().map(finalRun).allMatch(Optional::isPresent)
        || spec.getInitContainers().stream()
            .map(finalRun)
            .flatMap(Optional::stream)
            .anyMatch(run -> !run.succeeded());
  }

  private static Optional<String> action(Container container, int exitCode) {
    for (ContainerRestartRule rule : container.getRestartPolicyRules()) {
      ContainerRestartRuleOnExitCodes codes = rule.getExitCodes();
      if (codes != null
          && (codes.getValues().contains(exitCode) ? "In" : "NotIn").equals(codes.getOperator())) {
        return Optional.ofNullable(rule.getAction());
      }
    }
    return Optional.empty();
  }
}
