package kontiki.node.kubelet.runtime;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeDevice;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ContainerMetadata;
import kontiki.node.cri.pb.Device;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.KeyValue;
import kontiki.node.cri.pb.LinuxContainerConfig;
import kontiki.node.cri.pb.LinuxContainerResources;
import kontiki.node.cri.pb.Mount;
import kontiki.node.cri.pb.MountPropagation;
import kontiki.node.kubelet.plan.Containers;
import kontiki.node.kubelet.plan.SpecHash;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Makes the configuration of a container's next run. */
public final class ContainerSpec {
  private final PodPaths paths;
  private final ClusterObjects objects;
  private final VolumeParts parts;
  private final Node node;
  private final SeLinuxRelabeling relabeling;

  /**
   * The machine that containers are made for.
   *
   * @param seccompDir has the profiles that pods name
   * @param unifiedCgroups it has version 2 of cgroups
   */
  public record Node(Path seccompDir, long memoryBytes, boolean unifiedCgroups) {}

  /**
   * What a run gets from outside its spec.
   *
   * @param volumes maps names to directories or files
   * @param target the id of the container whose processes it is to see; null for none
   * @param recursiveReadOnly whether the engine can make what is mounted below a mount read-only
   */
  public record Surroundings(
      Fields fields,
      Map<String, Path> volumes,
      Image image,
      int attempt,
      @Nullable String target,
      BooleanSupplier recursiveReadOnly) {}

  public ContainerSpec(PodPaths paths, ClusterObjects objects, VolumeParts parts, Node node) {
    this(paths, objects, parts, node, Path.of("/"));
  }

  /** For a host whose /sys and /proc are below this root. */
  ContainerSpec(PodPaths paths, ClusterObjects objects, VolumeParts parts, Node node, Path root) {
    this.relabeling = new SeLinuxRelabeling(root, objects);
    this.paths = paths;
    this.objects = objects;
    this.parts = parts;
    this.node = node;
  }

  /**
   * The configuration; makes the file for the last words and mounts the parts of volumes.
   *
   * @throws ContainerConfigException when something that the spec names is missing or not allowed
   */
  public ContainerConfig of(Pod pod, Container container, Surroundings around) {
    Map<String, String> variables =
        new Environment(objects, around.fields(), (volume, path) -> file(around, volume, path))
            .of(pod, container);
    String name = container.getName();
    List<Mount> mounts = mounts(pod, container, around, variables);
    Path words = paths.terminationMessage(pod.getMetadata().getUid(), name, around.attempt());
    String wordsPath =
        Objects.requireNonNullElse(container.getTerminationMessagePath(), "/dev/termination-log");
    makeTerminationFile(words);
    mounts.add(
        Mount.newBuilder()
            .setContainerPath(wordsPath)
            .setHostPath(words.toString())
            .setSelinuxRelabel(relabeling.ofPodFiles())
            .build());
    return ContainerConfig.newBuilder()
        .setMetadata(ContainerMetadata.newBuilder().setName(name).setAttempt(around.attempt()))
        .setImage(
            ImageSpec.newBuilder()
                .setImage(around.image().getId())
                .setUserSpecifiedImage(container.getImage()))
        .addAllCommand(expanded(container.getCommand(), variables))
        .addAllArgs(expanded(container.getArgs(), variables))
        .setWorkingDir(Objects.requireNonNullElse(container.getWorkingDir(), ""))
        .addAllEnvs(
            variables.entrySet().stream()
                .map(entry ->
                    KeyValue.newBuilder()
                        .setKey(entry.getKey())
                        .setValue(ByteString.copyFromUtf8(entry.getValue()))
                        .build())
                .toList())
        .addAllMounts(mounts)
        .addAllDevices(devices(pod, container, around))
        .putLabels(Labels.POD_NAME, pod.getMetadata().getName())
        .putLabels(Labels.POD_NAMESPACE, pod.getMetadata().getNamespace())
        .putLabels(Labels.POD_UID, pod.getMetadata().getUid())
        .putLabels(Labels.CONTAINER_NAME, name)
        .putAnnotations(Labels.HASH, SpecHash.of(container))
        .putAnnotations(Labels.RESTART_COUNT, Integer.toString(around.attempt()))
        .putAnnotations(Labels.TERMINATION_MESSAGE_PATH, wordsPath)
        .putAnnotations(
            Labels.TERMINATION_MESSAGE_POLICY,
            Objects.requireNonNullElse(container.getTerminationMessagePolicy(), "File"))
        .putAnnotations(Labels.TERMINATION_FILE, words.toString())
        .putAnnotations(
            Labels.GRACE_PERIOD,
            Objects.toString(pod.getSpec().getTerminationGracePeriodSeconds(), "30"))
        .putAllAnnotations(sidecarAnnotation(pod, container))
        .putAllAnnotations(preStopAnnotation(container))
        .setLogPath(PodPaths.logFile(name, around.attempt()))
        .setStdin(Boolean.TRUE.equals(container.getStdin()))
        .setStdinOnce(Boolean.TRUE.equals(container.getStdinOnce()))
        .setTty(Boolean.TRUE.equals(container.getTty()))
        .setLinux(
            LinuxContainerConfig.newBuilder()
                .setResources(resources(pod, container))
                .setSecurityContext(
                    SecurityContexts.seeing(
                        around.target(),
                        SecurityContexts.of(
                            pod.getSpec(), container, around.image(), node.seccompDir()))))
        .build();
  }

  private static Map<String, String> preStopAnnotation(Container container) {
    LifecycleHandler hook =
        container.getLifecycle() == null ? null : container.getLifecycle().getPreStop();
    JsonObject json = new JsonObject();
    if (hook != null && hook.getExec() != null) {
      json.put("exec", JsonObject.of("command", JsonArray.copyOf(hook.getExec().getCommand())));
    } else if (hook != null && hook.getSleep() != null) {
      json.put("sleep", JsonObject.of("seconds", hook.getSleep().getSeconds()));
    }
    return json.isEmpty()
        ? Map.of()
        : Map.of(Labels.PRE_STOP, new String(Json.write(json), StandardCharsets.UTF_8));
  }

  private static Map<String, String> sidecarAnnotation(Pod pod, Container container) {
    List<String> inits = Containers.inits(pod.getSpec()).stream().map(Container::getName).toList();
    int index = inits.indexOf(container.getName());
    return index >= 0 && Containers.sidecar(container)
        ? Map.of(Labels.SIDECAR_INDEX, Integer.toString(index))
        : Map.of();
  }

  /** What the container is limited to. */
  public LinuxContainerResources resources(Pod pod, Container container) {
    return PodResources.of(pod.getSpec(), container, node);
  }

  /** The variables in a file of a volume; none where there is no file. */
  private Map<String, String> file(Surroundings around, String name, String path) {
    Path volume = around.volumes().get(name);
    if (volume == null) {
      throw new ContainerConfigException("volume \"" + name + "\" is not in the pod's volumes");
    }
    try {
      return parts.text(volume, Path.of(path)).map(EnvironmentFile::read).orElse(Map.of());
    } catch (IOException unusable) {
      throw new ContainerConfigException(
          "file \"" + path + "\" of volume \"" + name + "\": " + unusable);
    }
  }

  private List<Mount> mounts(
      Pod pod, Container container, Surroundings around, Map<String, String> variables) {
    List<Mount> mounts = new ArrayList<>();
    boolean ownHosts = false;
    List<VolumeMount> asked =
        Objects.requireNonNullElse(container.getVolumeMounts(), List.<VolumeMount>of());
    for (int i = 0; i < asked.size(); i++) {
      VolumeMount mount = asked.get(i);
      Path volume = around.volumes().get(mount.getName());
      if (volume == null) {
        throw new ContainerConfigException(
            "volume \"%s\" of container \"%s\" is not in the pod's volumes"
                .formatted(mount.getName(), container.getName()));
      }
      ownHosts |= mount.getMountPath().equals("/etc/hosts");
      mounts.add(
          Mount.newBuilder()
              .setContainerPath(
                  mount.getMountPath().startsWith("/")
                      ? mount.getMountPath()
                      : "/" + mount.getMountPath())
              .setHostPath(source(pod, container, i, volume, variables).toString())
              .setReadonly(isReadOnly(pod, mount))
              .setSelinuxRelabel(relabeling.ofVolume(pod, mount.getName(), volume))
              .setRecursiveReadOnly(recursiveReadOnly(mount, around))
              .setPropagation(propagation(mount.getMountPropagation()))
              .build());
    }
    if (!ownHosts) {
      mounts.add(
          Mount.newBuilder()
              .setContainerPath("/etc/hosts")
              .setHostPath(paths.hosts(pod.getMetadata().getUid()).toString())
              .setSelinuxRelabel(relabeling.ofPodFiles())
              .build());
    }
    return mounts;
  }

  private static List<Device> devices(Pod pod, Container container, Surroundings around) {
    return Objects.requireNonNullElse(container.getVolumeDevices(), List.<VolumeDevice>of())
        .stream()
        .map(asked -> {
          Path device = around.volumes().get(asked.getName());
          if (device == null) {
            throw new ContainerConfigException(
                "volume \"" + asked.getName() + "\" is not in the pod's volumes");
          }
          return Device.newBuilder()
              .setContainerPath(asked.getDevicePath())
              .setHostPath(device.toString())
              .setPermissions(isClaimedToRead(pod, asked.getName()) ? "r" : "mrw")
              .build();
        })
        .toList();
  }

  /** By itself, because the pod has its claim only to read, or because it is an image. */
  private static boolean isReadOnly(Pod pod, VolumeMount mount) {
    return Boolean.TRUE.equals(mount.getReadOnly())
        || isClaimedToRead(pod, mount.getName())
        || pod.getSpec().getVolumes().stream()
            .anyMatch(
                volume -> volume.getName().equals(mount.getName()) && volume.getImage() != null);
  }

  private static boolean isClaimedToRead(Pod pod, String name) {
    return pod.getSpec().getVolumes().stream()
        .filter(volume -> volume.getName().equals(name))
        .map(Volume::getPersistentVolumeClaim)
        .anyMatch(claim -> claim != null && Boolean.TRUE.equals(claim.getReadOnly()));
  }

  /** Sources of the rules: KEP-3857. */
  private static boolean recursiveReadOnly(VolumeMount mount, Surroundings around) {
    return switch (mount.getRecursiveReadOnly()) {
      case "Enabled" -> {
        if (!around.recursiveReadOnly().getAsBoolean()) {
          throw new ContainerConfigException(
              "volume \"%s\" is to be mounted read-only recursively, which the engine cannot do"
                  .formatted(mount.getName()));
        }
        yield true;
      }
      case "IfPossible" -> around.recursiveReadOnly().getAsBoolean();
      case null, default -> false;
    };
  }

  /** Where on the node a mount's source is: the volume, or the part of it that is asked for. */
  private Path source(
      Pod pod, Container container, int index, Path volume, Map<String, String> variables) {
    VolumeMount mount = container.getVolumeMounts().get(index);
    String asked = mount.getSubPath();
    if (mount.getSubPathExpr() != null && !mount.getSubPathExpr().isEmpty()) {
      asked = Expansion.expand(mount.getSubPathExpr(), variables);
    }
    if (asked == null || asked.isEmpty()) {
      return volume;
    }
    Path relative = Path.of(asked);
    if (relative.isAbsolute() || relative.startsWith("..") || asked.contains("../")) {
      throw new ContainerConfigException("subPath \"" + asked + "\" must not leave its volume");
    }
    Path place =
        paths.subPath(pod.getMetadata().getUid(), mount.getName(), container.getName(), index);
    try {
      parts.show(volume, relative, place);
      return place;
    } catch (IOException unusable) {
      throw new ContainerConfigException(
          "subPath \"" + asked + "\" of volume \"" + mount.getName() + "\": " + unusable);
    }
  }

  private static void makeTerminationFile(Path file) {
    try {
      Files.createDirectories(file.getParent());
      Files.deleteIfExists(file);
      Files.createFile(file);
      // Whatever user the container runs as may write it.
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
    } catch (IOException unusable) {
      throw new ContainerConfigException("cannot make the termination message file: " + unusable);
    }
  }

  private static MountPropagation propagation(String name) {
    return switch (name) {
      case "HostToContainer" -> MountPropagation.PROPAGATION_HOST_TO_CONTAINER;
      case "Bidirectional" -> MountPropagation.PROPAGATION_BIDIRECTIONAL;
      case null, default -> MountPropagation.PROPAGATION_PRIVATE;
    };
  }

  private static List<String> expanded(List<String> words, Map<String, String> variables) {
    return words == null
        ? List.of()
        : words.stream().map(word -> Expansion.expand(word, variables)).toList();
  }
}
