package kontiki.node.kubelet.runtime;

import static com.google.common.base.Strings.nullToEmpty;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.process.SecretValueRedactor;
import kontiki.node.cri.pb.Device;
import kontiki.node.cri.pb.Mount;
import kontiki.node.cri.pb.MountPropagation;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import kontiki.node.kubelet.runtime.ContainerConfigBuilder.RunContext;
import org.jspecify.annotations.Nullable;

/** Builds the mounts for one run of a container, and prepares their sources on the node. */
final class ContainerMountBuilder {
  /** The limit per pod. Each subPath is one of the 100,000 kernel mounts that all pods share. */
  private static final int MAX_SUB_PATHS = 400;

  private static final int MAX_PATH_LENGTH = 4096;

  /** Files that the container runtime mounts by itself. */
  private static final List<String> RUNTIME_FILES = List.of("/etc/hostname", "/etc/resolv.conf");

  private final PodPaths paths;
  private final SubPathAccessor volumeAccess;
  private final SeLinuxRelabelPolicy relabeling;
  private final Pod pod;
  private final RunContext context;
  private final List<Mount> mounts = new ArrayList<>();

  /** The mounts of volumes whose files the kubelet writes, by their normalized container paths. */
  private final Map<String, VolumeSubPath> objectVolumes = new HashMap<>();

  private record VolumeSubPath(Path volume, String subPath, boolean isExpanded) {}

  ContainerMountBuilder(
      PodPaths paths,
      SubPathAccessor volumeAccess,
      SeLinuxRelabelPolicy relabeling,
      Pod pod,
      RunContext context) {
    this.paths = paths;
    this.volumeAccess = volumeAccess;
    this.relabeling = relabeling;
    this.pod = pod;
    this.context = context;
  }

  /** Adds the container's volume mounts and, unless one of them replaces it, /etc/hosts. */
  void addVolumes(Container container, Map<String, String> variables, PodSetupHeapLimiter budget) {
    checkSubPathLimit();
    List<VolumeMount> requested = container.getVolumeMounts();
    for (int i = 0; i < requested.size(); i++) {
      VolumeMount mount = requested.get(i);
      Path volume = context.volumes().get(mount.getName());
      if (volume == null) {
        throw new ContainerConfigException(
            "volume \"%s\" of container \"%s\" is not in the pod's volumes"
                .formatted(mount.getName(), container.getName()));
      }
      VolumeSubPath part =
          new VolumeSubPath(
              volume,
              subPath(mount, variables, budget),
              !nullToEmpty(mount.getSubPathExpr()).isEmpty());
      if (anyVolume(mount.getName(), ContainerMountBuilder::isObjectVolume)) {
        objectVolumes.put(normalized(mount.getMountPath()), part);
      }
      mounts.add(
          Mount.newBuilder()
              .setContainerPath(
                  mount.getMountPath().startsWith("/")
                      ? mount.getMountPath()
                      : "/" + mount.getMountPath())
              .setHostPath(source(container, i, part).toString())
              .setReadonly(
                  Boolean.TRUE.equals(mount.getReadOnly())
                      || anyVolume(mount.getName(), ContainerMountBuilder::isReadOnly))
              .setSelinuxRelabel(relabeling.shouldRelabelVolume(pod, mount.getName(), volume))
              .setRecursiveReadOnly(recursiveReadOnly(mount))
              .setPropagation(propagation(mount.getMountPropagation()))
              .build());
    }
    if (requested.stream().noneMatch(mount -> mount.getMountPath().equals("/etc/hosts"))) {
      addPodFile("/etc/hosts", paths.hosts(pod.getMetadata().getUid()));
    }
  }

  void addPodFile(String containerPath, Path file) {
    mounts.add(
        Mount.newBuilder()
            .setContainerPath(containerPath)
            .setHostPath(file.toString())
            .setSelinuxRelabel(relabeling.shouldRelabelPodFiles())
            .build());
  }

  /**
   * Returns the mounts, after creating the mount points inside the kubelet's read-only volumes. The
   * container runtime cannot create those.
   */
  List<Mount> finish() {
    Set<String> all = new HashSet<>();
    mounts.forEach(mount -> all.add(normalized(mount.getContainerPath())));
    for (Mount mount : mounts) {
      createMountPoint(mount.getContainerPath(), Path.of(mount.getHostPath()), all);
    }
    RUNTIME_FILES.forEach(file -> createMountPoint(file, null, all));
    return mounts;
  }

  private void createMountPoint(String containerPath, @Nullable Path source, Set<String> all) {
    String path = normalized(containerPath);
    String outer = path;
    do {
      outer = outer.substring(0, Math.max(0, outer.lastIndexOf('/')));
    } while (!outer.isEmpty() && !all.contains(outer));
    VolumeSubPath part = objectVolumes.get(outer);
    if (part == null) {
      return;
    }
    try {
      String relative = part.subPath + path.substring(outer.length());
      volumeAccess.createMountPoint(part.volume, relative, source);
    } catch (IOException failure) {
      throw new ContainerConfigException(
          "cannot create the mount point %s inside the volume at %s: %s"
              .formatted(path, outer, describe(failure, part)));
    }
  }

  /** Most images link /var/run, where the service account token is mounted, to /run. */
  private static String normalized(String containerPath) {
    if (containerPath.length() > MAX_PATH_LENGTH) {
      throw new ContainerConfigException(
          "a mount path is longer than " + MAX_PATH_LENGTH + " characters");
    }
    return Arrays.stream(containerPath.split("/", -1))
        .filter(element -> !element.isEmpty() && !element.equals("."))
        .collect(Collectors.joining("/", "/", ""))
        .replaceFirst("^/var/run(?=/|$)", "/run");
  }

  List<Device> devices(Container container) {
    return container.getVolumeDevices().stream()
        .map(requested ->
            Device.newBuilder()
                .setContainerPath(requested.getDevicePath())
                .setHostPath(context.volume(requested.getName()).toString())
                .setPermissions(
                    anyVolume(requested.getName(), ContainerMountBuilder::isReadOnly) ? "r" : "mrw")
                .build())
        .toList();
  }

  private boolean anyVolume(String name, Predicate<Volume> condition) {
    return pod.getSpec().getVolumes().stream()
        .filter(volume -> volume.getName().equals(name))
        .anyMatch(condition);
  }

  private static boolean isObjectVolume(Volume volume) {
    return PodPaths.objectVolumePlugin(volume).isPresent();
  }

  /** Returns whether a volume is read-only regardless of its volumeMounts. */
  private static boolean isReadOnly(Volume volume) {
    return isObjectVolume(volume)
        || volume.getImage() != null
        || PodSpecDefaults.isReadOnlyPvc(volume)
        || (volume.getCsi() != null && Boolean.TRUE.equals(volume.getCsi().getReadOnly()));
  }

  /** Follows KEP-3857. */
  private boolean recursiveReadOnly(VolumeMount mount) {
    return switch (mount.getRecursiveReadOnly()) {
      case "Enabled" -> {
        if (!context.recursiveReadOnly().getAsBoolean()) {
          throw new ContainerConfigException(
              "volume \"%s\" requests a recursive read-only mount, which the container runtime does not support"
                  .formatted(mount.getName()));
        }
        yield true;
      }
      case "IfPossible" -> context.recursiveReadOnly().getAsBoolean();
      case null, default -> false;
    };
  }

  private void checkSubPathLimit() {
    long count =
        PodSpecContainers.all(pod.getSpec()).stream()
            .flatMap(container -> container.getVolumeMounts().stream())
            .filter(mount ->
                !(nullToEmpty(mount.getSubPath()) + nullToEmpty(mount.getSubPathExpr())).isEmpty())
            .count();
    if (count > MAX_SUB_PATHS) {
      throw new ContainerConfigException(
          "a pod can have at most " + MAX_SUB_PATHS + " subPath mounts: mount whole directories");
    }
  }

  /** Returns the mount's expanded subPath, or an empty string for the whole volume. */
  private static String subPath(
      VolumeMount mount, Map<String, String> variables, PodSetupHeapLimiter budget) {
    String path = nullToEmpty(mount.getSubPath());
    if (!nullToEmpty(mount.getSubPathExpr()).isEmpty()) {
      path =
          VariableExpander.expand(
              mount.getSubPathExpr(), name -> required(variables, name), budget);
    }
    // An expanded path can contain the value of a Secret, so messages do not quote it.
    RawFileNameBytes name = RawFileNameBytes.of(path);
    if (path.length() > MAX_PATH_LENGTH
        || name.isAbsolute()
        || name.elements().contains(RawFileNameBytes.PARENT)) {
      throw new ContainerConfigException(
          "the subPath of volume \"%s\" must be a relative path of at most %d characters without \"..\""
              .formatted(mount.getName(), MAX_PATH_LENGTH));
    }
    return path;
  }

  private static String required(Map<String, String> variables, String name) {
    String value = variables.getOrDefault(name, "");
    if (value.isEmpty()) {
      throw new ContainerConfigException(
          "missing value for " + name + ": set the variable, or remove it from subPathExpr");
    }
    return value;
  }

  /** Returns the host path of a mount: the volume itself, or a bind mount of its subPath. */
  private Path source(Container container, int index, VolumeSubPath part) {
    if (part.subPath.isEmpty()) {
      return part.volume;
    }
    VolumeMount mount = container.getVolumeMounts().get(index);
    Path target =
        paths.subPath(pod.getMetadata().getUid(), mount.getName(), container.getName(), index);
    try {
      volumeAccess.bindSubPath(part.volume, part.subPath, target);
      return target;
    } catch (IOException failure) {
      throw new ContainerConfigException(
          "subPath \"%s\" of volume \"%s\": %s"
              .formatted(
                  nullToEmpty(mount.getSubPath()) + nullToEmpty(mount.getSubPathExpr()),
                  mount.getName(),
                  describe(failure, part)));
    }
  }

  /** The failure names an element of the subPath, which can be expanded from a Secret. */
  private static String describe(IOException failure, VolumeSubPath part) {
    Stream<String> names =
        RawFileNameBytes.of(part.isExpanded ? part.subPath : "").elements().stream()
            .flatMap(name -> Stream.of(name.text(), name.toString()));
    return SecretValueRedactor.redact(failure.toString(), names);
  }

  private static MountPropagation propagation(String name) {
    return switch (name) {
      case "HostToContainer" -> MountPropagation.PROPAGATION_HOST_TO_CONTAINER;
      case "Bidirectional" -> MountPropagation.PROPAGATION_BIDIRECTIONAL;
      case null, default -> MountPropagation.PROPAGATION_PRIVATE;
    };
  }
}
