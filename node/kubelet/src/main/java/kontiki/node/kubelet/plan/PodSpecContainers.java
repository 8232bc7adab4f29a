package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EphemeralContainer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.objects.StartOnAttach;
import org.jspecify.annotations.Nullable;

/** Accessors for the containers in a pod spec. */
public final class PodSpecContainers {
  private PodSpecContainers() {}

  /** Returns the init containers and then the regular ones, without ephemeral containers. */
  public static List<Container> all(PodSpec spec) {
    return Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream()).toList();
  }

  /**
   * Returns whether the first run of the first container waits for a client to attach. A terminal
   * has no separate streams, and the runtime of a RuntimeClass may not share FIFOs with the host.
   */
  public static boolean startsOnAttach(Pod pod) {
    return "true".equals(pod.getMetadata().getAnnotations().get(StartOnAttach.KEY))
        && pod.getSpec().getRuntimeClassName() == null
        && !Boolean.TRUE.equals(pod.getSpec().getContainers().getFirst().getTty());
  }

  /** Returns the init, regular and ephemeral containers. */
  public static List<Container> allWithEphemeral(PodSpec spec) {
    return Stream.concat(all(spec).stream(), ephemeral(spec).stream()).toList();
  }

  /** Returns the containers that run together after initialization: sidecars and regular ones. */
  public static List<Container> concurrent(PodSpec spec) {
    Stream<Container> sidecars =
        spec.getInitContainers().stream().filter(PodSpecContainers::isSidecar);
    return Stream.concat(sidecars, spec.getContainers().stream()).toList();
  }

  /** Returns the names of the volumes that any container mounts, or reads variables from. */
  public static Set<String> usedVolumes(PodSpec spec) {
    Set<String> names = new HashSet<>();
    for (Container container : allWithEphemeral(spec)) {
      container.getVolumeMounts().forEach(mount -> names.add(mount.getName()));
      container.getVolumeDevices().forEach(device -> names.add(device.getName()));
      container.getEnv().stream()
          .map(EnvVar::getValueFrom)
          .filter(source -> source != null && source.getFileKeyRef() != null)
          .forEach(source -> names.add(source.getFileKeyRef().getVolumeName()));
    }
    return names;
  }

  /** Returns the ports of these containers that are published on the host. */
  public static List<ContainerPort> hostPorts(List<Container> containers) {
    return containers.stream()
        .map(Container::getPorts)
        .flatMap(List::stream)
        .filter(port -> port.getHostPort() != null && port.getHostPort() > 0)
        .toList();
  }

  /**
   * Returns the ephemeral containers as regular containers, omitting those over the limit. They
   * have no restarts, probes, hooks, ports or resources (KEP-277).
   */
  public static List<Container> ephemeral(PodSpec spec) {
    return spec.getEphemeralContainers().stream()
        .limit(KubeletPodSpecLimits.MAX_EPHEMERAL_CONTAINERS)
        .map(PodSpecContainers::container)
        .toList();
  }

  /** Returns the name of a container's target, or null if it has none or is not ephemeral. */
  public static @Nullable String target(PodSpec spec, String name) {
    return spec.getEphemeralContainers().stream()
        .limit(KubeletPodSpecLimits.MAX_EPHEMERAL_CONTAINERS)
        .filter(container -> container.getName().equals(name))
        .map(EphemeralContainer::getTargetContainerName)
        .filter(target -> target != null && !target.isEmpty())
        .findFirst()
        .orElse(null);
  }

  private static Container container(EphemeralContainer ephemeral) {
    return new ContainerBuilder()
        .withName(ephemeral.getName())
        .withImage(ephemeral.getImage())
        .withImagePullPolicy(ephemeral.getImagePullPolicy())
        .withCommand(ephemeral.getCommand())
        .withArgs(ephemeral.getArgs())
        .withWorkingDir(ephemeral.getWorkingDir())
        .withEnv(ephemeral.getEnv())
        .withEnvFrom(ephemeral.getEnvFrom())
        .withVolumeMounts(ephemeral.getVolumeMounts())
        .withVolumeDevices(ephemeral.getVolumeDevices())
        .withSecurityContext(ephemeral.getSecurityContext())
        .withTerminationMessagePath(ephemeral.getTerminationMessagePath())
        .withTerminationMessagePolicy(ephemeral.getTerminationMessagePolicy())
        .withStdin(ephemeral.getStdin())
        .withStdinOnce(ephemeral.getStdinOnce())
        .withTty(ephemeral.getTty())
        .build();
  }

  /** Returns the init, regular or ephemeral container with this name, or null. */
  public static @Nullable Container named(PodSpec spec, String name) {
    return allWithEphemeral(spec).stream()
        .filter(container -> container.getName().equals(name))
        .findFirst()
        .orElse(null);
  }

  /** Returns whether an init container is a sidecar (KEP-753). */
  public static boolean isSidecar(Container init) {
    return "Always".equals(init.getRestartPolicy());
  }
}
