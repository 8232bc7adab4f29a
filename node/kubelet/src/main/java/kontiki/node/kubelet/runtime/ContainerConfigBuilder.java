package kontiki.node.kubelet.runtime;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import kontiki.base.LinuxSignals;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ContainerMetadata;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.KeyValue;
import kontiki.node.cri.pb.LinuxContainerConfig;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.kubelet.image.ImageNames;
import kontiki.node.kubelet.plan.ContainerSpecHash;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.PodLimits;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.settings.CgroupSettings;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Builds the CRI configuration for a container's next run. */
public final class ContainerConfigBuilder {
  private final PodPaths paths;
  private final KubeletApiObjectLookup objects;
  private final SubPathAccessor volumeAccess;
  private final NodeInfo node;
  private final SeLinuxRelabelPolicy relabeling;

  /**
   * The properties of the node that affect container configuration.
   *
   * @param seccompDir the directory of Localhost seccomp profiles
   * @param unifiedCgroups whether the node uses cgroup v2
   * @param seccompDefault whether containers without a seccomp profile get RuntimeDefault
   */
  public record NodeInfo(
      Path seccompDir,
      long memoryBytes,
      long swapBytes,
      boolean unifiedCgroups,
      boolean canLimitSwap,
      CgroupSettings settings,
      boolean seccompDefault) {
    /** A node without swap and with the default settings. */
    public NodeInfo(Path seccompDir, long memoryBytes, boolean unifiedCgroups) {
      this(seccompDir, memoryBytes, 0, unifiedCgroups, false, CgroupSettings.DEFAULT, false);
    }
  }

  /**
   * The inputs of a container run that do not come from its spec.
   *
   * @param volumes the host directory or file of each volume, by name
   * @param target the ID of the container whose PID namespace to join; null for none
   * @param recursiveReadOnly whether the container runtime supports recursive read-only mounts
   */
  public record RunContext(
      DownwardApiResolver fields,
      Map<String, Path> volumes,
      Image image,
      int attempt,
      @Nullable String target,
      BooleanSupplier recursiveReadOnly) {
    Path volume(String name) {
      Path volume = volumes.get(name);
      if (volume == null) {
        throw new ContainerConfigException("volume \"" + name + "\" is not in the pod's volumes");
      }
      return volume;
    }
  }

  public ContainerConfigBuilder(
      PodPaths paths, KubeletApiObjectLookup objects, SubPathAccessor volumeAccess, NodeInfo node) {
    this(paths, objects, volumeAccess, node, Path.of("/"));
  }

  /** Reads the host's /sys and /proc under the given root. */
  ContainerConfigBuilder(
      PodPaths paths,
      KubeletApiObjectLookup objects,
      SubPathAccessor volumeAccess,
      NodeInfo node,
      Path root) {
    this.relabeling = new SeLinuxRelabelPolicy(root, objects);
    this.paths = paths;
    this.objects = objects;
    this.volumeAccess = volumeAccess;
    this.node = node;
  }

  /**
   * Builds the configuration, prepares the files and mounts it references, and passes it to the
   * consumer.
   *
   * @param consumer must not retain the configuration, whose memory is accounted for only during
   *     the call
   * @throws ContainerConfigException if something that the spec references is missing or not
   *     allowed
   */
  public <T> T build(
      Pod pod, Container container, RunContext context, Function<ContainerConfig, T> consumer) {
    return PodSetupHeapLimiter.run(
        pod.getMetadata().getNamespace(),
        "the container's environment",
        budget -> consumer.apply(of(pod, container, context, budget)));
  }

  /** runc would quote the value, which may be a Secret's, in an error that becomes an event. */
  private static void requireNoNul(String variable, String value) {
    if (value.indexOf(0) >= 0) {
      throw new ContainerConfigException(
          "the value of the environment variable %s has a NUL byte: mount binary data as a volume"
              .formatted(variable));
    }
  }

  private ContainerConfig of(
      Pod pod, Container container, RunContext context, PodSetupHeapLimiter budget) {
    Map<String, String> variables =
        new ContainerEnvBuilder(
                objects,
                context.fields(),
                (volume, path) -> readEnvFile(context, volume, path),
                budget)
            .build(pod, container);
    variables.forEach(ContainerConfigBuilder::requireNoNul);
    String name = container.getName();
    Path terminationFile =
        ContainerRunFiles.prepare(paths, pod.getMetadata(), name, context.attempt());
    String terminationMessagePath =
        Objects.requireNonNullElse(container.getTerminationMessagePath(), "/dev/termination-log");
    ContainerMountBuilder mounts =
        new ContainerMountBuilder(paths, volumeAccess, relabeling, pod, context);
    mounts.addVolumes(container, variables, budget);
    mounts.addPodFile(terminationMessagePath, terminationFile);
    return ContainerConfig.newBuilder()
        .setMetadata(ContainerMetadata.newBuilder().setName(name).setAttempt(context.attempt()))
        .setImage(
            ImageSpec.newBuilder()
                .setImage(context.image().getId())
                .setUserSpecifiedImage(container.getImage()))
        .addAllCommand(expanded(container.getCommand(), variables, budget))
        .addAllArgs(expanded(container.getArgs(), variables, budget))
        .setWorkingDir(Objects.requireNonNullElse(container.getWorkingDir(), ""))
        .addAllEnvs(
            variables.entrySet().stream()
                .map(entry ->
                    KeyValue.newBuilder()
                        .setKey(entry.getKey())
                        .setValue(ByteString.copyFromUtf8(entry.getValue()))
                        .build())
                .toList())
        .addAllMounts(mounts.finish())
        .addAllDevices(mounts.devices(container))
        .addAllDevices(new ComposeContainer(pod, container).devices())
        .putLabels(CriLabels.POD_NAME, pod.getMetadata().getName())
        .putLabels(CriLabels.POD_NAMESPACE, pod.getMetadata().getNamespace())
        .putLabels(CriLabels.POD_UID, pod.getMetadata().getUid())
        .putLabels(CriLabels.CONTAINER_NAME, name)
        .putAnnotations(CriLabels.HASH, ContainerSpecHash.of(container))
        .putAnnotations(CriLabels.IMAGE, ImageNames.normalized(container.getImage()))
        .putAnnotations(CriLabels.RESTART_COUNT, Integer.toString(context.attempt()))
        .putAnnotations(CriLabels.TERMINATION_MESSAGE_PATH, terminationMessagePath)
        .putAnnotations(
            CriLabels.TERMINATION_MESSAGE_POLICY,
            Objects.requireNonNullElse(container.getTerminationMessagePolicy(), "File"))
        .putAnnotations(CriLabels.TERMINATION_FILE, terminationFile.toString())
        .putAnnotations(
            CriLabels.GRACE_PERIOD,
            Objects.toString(pod.getSpec().getTerminationGracePeriodSeconds(), "30"))
        .putAllAnnotations(sidecarAnnotation(pod, container))
        .putAllAnnotations(preStopAnnotation(container))
        .putAllAnnotations(stopSignalAnnotation(container))
        .setLogPath(PodPaths.logFile(name, context.attempt()))
        .setStdin(Boolean.TRUE.equals(container.getStdin()))
        .setStdinOnce(Boolean.TRUE.equals(container.getStdinOnce()))
        .setTty(Boolean.TRUE.equals(container.getTty()))
        .setLinux(
            LinuxContainerConfig.newBuilder()
                .setResources(resources(pod, container))
                .setSecurityContext(
                    SecurityContextConverter.withTargetPidNamespace(
                        context.target(),
                        SecurityContextConverter.of(pod, container, context.image(), node))))
        .build();
  }

  private static Map<String, String> stopSignalAnnotation(Container container) {
    String name =
        container.getLifecycle() == null ? null : container.getLifecycle().getStopSignal();
    OptionalInt signal = name == null ? OptionalInt.empty() : LinuxSignals.number(name);
    return signal.isPresent()
        ? Map.of(CriRuntime.STOP_SIGNAL, String.valueOf(signal.getAsInt()))
        : Map.of();
  }

  private static Map<String, String> preStopAnnotation(Container container) {
    LifecycleHandler hook =
        container.getLifecycle() == null ? null : container.getLifecycle().getPreStop();
    JsonObject json = new JsonObject();
    if (hook != null && hook.getExec() != null) {
      json.put("exec", JsonObject.of("command", JsonArray.copyOf(hook.getExec().getCommand())));
    } else if (hook != null && hook.getSleep() != null) {
      json.put("sleep", JsonObject.of("seconds", hook.getSleep().getSeconds()));
    } else if (hook != null && hook.getHttpGet() != null) {
      return Map.of(
          CriLabels.PRE_STOP,
          kontiki.orchestrator.client.Json.text(withPortNumber(hook, container)));
    }
    return json.isEmpty()
        ? Map.of()
        : Map.of(CriLabels.PRE_STOP, new String(Json.write(json), StandardCharsets.UTF_8));
  }

  /** Resolves a named port, because the annotation's reader lacks the container's ports. */
  private static LifecycleHandler withPortNumber(LifecycleHandler hook, Container container) {
    String name = hook.getHttpGet().getPort().getStrVal();
    return container.getPorts().stream()
        .filter(port -> name != null && name.equals(port.getName()))
        .findFirst()
        .map(port ->
            hook.edit().editHttpGet().withNewPort(port.getContainerPort()).endHttpGet().build())
        .orElse(hook);
  }

  private static Map<String, String> sidecarAnnotation(Pod pod, Container container) {
    List<String> inits =
        pod.getSpec().getInitContainers().stream().map(Container::getName).toList();
    int index = inits.indexOf(container.getName());
    return index >= 0 && PodSpecContainers.isSidecar(container)
        ? Map.of(CriLabels.SIDECAR_INDEX, Integer.toString(index))
        : Map.of();
  }

  /** Returns the container's resource limits in CRI form. */
  public LinuxContainerResources resources(Pod pod, Container container) {
    return ContainerCgroupResources.of(pod, container, node);
  }

  /** Returns the limits of the pod's cgroup. */
  public PodLimits podLimits(Pod pod) {
    PodLimits limits =
        PodCgroupResourceCalculator.ofPod(pod.getSpec(), node.settings().cpuPeriodMicros());
    return node.settings().cpuCfsQuota() ? limits : limits.withoutCpuQuota();
  }

  /** Returns the variables in a file of a volume, or none if the file does not exist. */
  private Map<String, String> readEnvFile(RunContext context, String name, String path) {
    Path volume = context.volume(name);
    try {
      return volumeAccess.readText(volume, path).map(EnvFileParser::read).orElse(Map.of());
    } catch (IOException failure) {
      throw new ContainerConfigException(
          "file \"" + path + "\" of volume \"" + name + "\": " + failure);
    }
  }

  private static List<String> expanded(
      List<String> words, Map<String, String> variables, PodSetupHeapLimiter budget) {
    List<String> expanded = new ArrayList<>();
    long length = 0;
    for (String word : words) {
      expanded.add(VariableExpander.expand(word, variables::get, budget));
      length += expanded.getLast().length();
      if (length > ContainerEnvBuilder.MAX_BYTES) {
        throw new ContainerConfigException(
            "command or args are larger than %d MiB: shorten them"
                .formatted(ContainerEnvBuilder.MAX_BYTES >> 20));
      }
    }
    return expanded;
  }
}
