package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Plans in-place CPU and memory resizes of running containers (KEP-1287). Has no side effects. */
public final class PodResizePlanner {
  /** The key of the pod-level resources, which is not a valid container name. */
  public static final String POD = "/pod";

  private static final List<String> RESIZABLE = List.of("cpu", "memory");

  /** How a container is resized. */
  public enum ResizeAction {
    NONE,
    IN_PLACE,
    RESTART
  }

  private PodResizePlanner() {}

  /** Returns the resources of each container by name, and the pod-level ones. */
  public static Map<String, ResourceRequirements> resources(PodSpec spec) {
    Map<String, ResourceRequirements> resources = new LinkedHashMap<>();
    PodSpecContainers.all(spec)
        .forEach(
            container -> resources.put(container.getName(), PodSpecDefaults.resources(container)));
    resources.put(POD, PodSpecDefaults.resources(spec));
    return resources;
  }

  /** Returns the pod with its container resources replaced by these. */
  public static Pod with(Pod pod, Map<String, ResourceRequirements> resources) {
    return resources.equals(resources(pod.getSpec()))
        ? pod
        : new PodBuilder(pod)
            .withSpec(
                new PodSpecBuilder(pod.getSpec())
                    .withResources(resources.getOrDefault(POD, pod.getSpec().getResources()))
                    .withInitContainers(with(pod.getSpec().getInitContainers(), resources))
                    .withContainers(with(pod.getSpec().getContainers(), resources))
                    .build())
            .build();
  }

  private static List<Container> with(
      List<Container> containers, Map<String, ResourceRequirements> resources) {
    return containers.stream()
        .map(container ->
            new ContainerBuilder(container)
                .withResources(
                    resources.getOrDefault(container.getName(), container.getResources()))
                .build())
        .toList();
  }

  /** Returns how a running container gets the desired resources under its resize policy. */
  public static ResizeAction actionFor(
      Container container, ResourceRequirements current, ResourceRequirements desired) {
    ResizeAction action = ResizeAction.NONE;
    for (String resource : RESIZABLE) {
      boolean same =
          Objects.equals(current.getRequests().get(resource), desired.getRequests().get(resource))
              && Objects.equals(
                  current.getLimits().get(resource), desired.getLimits().get(resource));
      if (!same) {
        if (requiresRestart(container, resource)) {
          return ResizeAction.RESTART;
        }
        action = ResizeAction.IN_PLACE;
      }
    }
    return action;
  }

  /** Returns a container's resources with the pod-level limits that it inherits. */
  public static ResourceRequirements inheriting(
      ResourceRequirements own, ResourceRequirements podLevel) {
    return podLevel.getLimits().isEmpty()
        ? own
        : own.edit().withLimits(podLevel.getLimits()).addToLimits(own.getLimits()).build();
  }

  private static boolean requiresRestart(Container container, String resource) {
    return container.getResizePolicy().stream()
        .anyMatch(policy ->
            resource.equals(policy.getResourceName())
                && "RestartContainer".equals(policy.getRestartPolicy()));
  }
}
