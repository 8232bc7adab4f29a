package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import io.fabric8.kubernetes.api.model.NFSVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceFieldSelector;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.kubelet.csi.DriverVolumes;
import kontiki.node.kubelet.csi.Home;
import kontiki.node.kubelet.csi.Source;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.node.kubelet.runtime.Fields;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.PodResources;
import kontiki.node.kubelet.volume.AtomicFiles.Content;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.jspecify.annotations.Nullable;

/** Makes, refreshes and removes the volumes of pods. Called by each pod's own thread. */
public final class Volumes {
  private static final String EMPTY_DIR = "kubernetes.io/empty-dir";
  private static final String NFS = "kubernetes.io/nfs";

  /** Fields of a persistent volume that are no kinds. */
  private static final Set<String> OTHERS = Set.of("capacity", "claimRef", "nodeAffinity");

  private final PodPaths paths;
  private final ClusterObjects objects;
  private final Mounts mounts;
  private final DriverVolumes drivers;
  private final ImageVolumes images;
  private final Home home;
  private final LocalVolumes locals;

  public Volumes(
      PodPaths paths,
      ClusterObjects objects,
      Mounts mounts,
      DriverVolumes drivers,
      ImageVolumes images) {
    this.paths = paths;
    this.objects = objects;
    this.mounts = mounts;
    this.drivers = drivers;
    this.images = images;
    this.locals = new LocalVolumes(paths);
    this.home = new Home(paths.rootDir());
  }

  /**
   * Makes what is missing and brings files up to date.
   *
   * @return the place of each volume on the node, by name; without those of images
   * @throws VolumeException for the first volume that cannot be made (yet)
   */
  public Map<String, Path> prepare(Pod pod, Fields fields) {
    Map<String, Path> places = new LinkedHashMap<>();
    VolumeContents contents = new VolumeContents(objects, pod, fields);
    for (Volume volume :
        Objects.requireNonNullElse(pod.getSpec().getVolumes(), List.<Volume>of())) {
      if (volume.getImage() != null) {
        // Its place is made when a container needs it, and its image is there.
        continue;
      }
      try {
        places.put(volume.getName(), prepare(pod, volume, contents, fields));
      } catch (IOException unusable) {
        throw new VolumeException(volume.getName(), unusable.toString());
      }
    }
    return places;
  }

  public ImageVolumes images() {
    return images;
  }

  /** Unmounts and deletes all that a pod had on the node but its logs. Idempotent. */
  public void remove(String uid) throws IOException {
    Path directory = paths.pod(uid);
    if (Files.exists(directory)) {
      release(uid);
      images.release(uid);
      mounts.unmountBelow(directory);
      AtomicFiles.deleteTree(directory);
    }
  }

  /** Deletes what an ended pod has in its emptyDirs, and nobody can read any more. Idempotent. */
  public void clear(String uid) throws IOException {
    Path scratch = paths.volume(uid, EMPTY_DIR, "");
    if (Files.exists(scratch)) {
      mounts.unmountBelow(scratch);
      AtomicFiles.deleteTree(scratch);
    }
  }

  /**
   * Gives drivers back what they gave to a pod whose containers have ended: another node may wait
   * for it. Idempotent.
   */
  public void release(String uid) throws IOException {
    locals.release(uid);
    if (drivers.has(uid)) {
      // Parts of volumes that are shown at places of their own keep these in use.
      mounts.unmountBelow(paths.subPaths(uid));
      drivers.release(uid);
    }
  }

  private Path prepare(Pod pod, Volume volume, VolumeContents contents, Fields fields)
      throws IOException {
    String uid = pod.getMetadata().getUid();
    if (volume.getHostPath() != null) {
      return hostPath(volume.getName(), volume.getHostPath());
    }
    Long group = fsGroup(pod);
    Optional<String> claim = Claims.name(pod, volume);
    if (claim.isPresent()) {
      return claimed(pod, volume, claim.get(), group);
    }
    if (volume.getCsi() != null) {
      return driven(pod, Source.inline(pod, volume, volume.getCsi()), group);
    }
    if (volume.getNfs() != null) {
      return shared(pod, volume, volume.getNfs(), List.of());
    }
    if (volume.getEmptyDir() != null) {
      Path place = paths.volume(uid, EMPTY_DIR, volume.getName());
      emptyDir(place, volume.getEmptyDir(), pod, fields);
      return place;
    }
    Map<String, Content> files = contents.of(volume);
    if (files == null) {
      throw unable(volume.getName(), volume);
    }
    String plugin =
        volume.getConfigMap() != null
            ? "kubernetes.io/configmap"
            : volume.getSecret() != null
                ? "kubernetes.io/secret"
                : volume.getDownwardAPI() != null
                    ? "kubernetes.io/downward-api"
                    : "kubernetes.io/projected";
    Path place = paths.volume(uid, plugin, volume.getName());
    Files.createDirectories(place);
    if (volume.getSecret() != null || volume.getProjected() != null) {
      // Secrets never reach a disk.
      mounts.memory(place, null);
    }
    boolean unused = AtomicFiles.write(place, readableBy(group, files), group);
    return place;
  }

  /** Where the volume of a claim is on this node. */
  private Path claimed(Pod pod, Volume inPod, String claim, @Nullable Long group)
      throws IOException {
    String name = inPod.getName();
    PersistentVolume volume =
        objects
            .volumeOf(pod.getMetadata().getNamespace(), claim)
            .orElseThrow(() ->
                new VolumeException(name, "persistentvolumeclaim \"" + claim + "\" is not bound"));
    PersistentVolumeSpec spec = volume.getSpec();
    if (spec.getHostPath() != null) {
      return hostPath(name, spec.getHostPath());
    }
    if (spec.getCsi() != null) {
      return driven(pod, Source.of(volume, inPod, claim), group);
    }
    if (spec.getNfs() != null) {
      List<String> options = Objects.requireNonNullElse(spec.getMountOptions(), List.<String>of());
      return shared(pod, inPod, spec.getNfs(), options);
    }
    if (spec.getLocal() == null) {
      throw unable(name, spec);
    }
    return locals.prepare(pod, name, volume, isClaimedToRead(inPod) ? null : group);
  }

  private static boolean isClaimedToRead(Volume inPod) {
    var claim = inPod.getPersistentVolumeClaim();
    return claim != null && Boolean.TRUE.equals(claim.getReadOnly());
  }

  /**
   * Names the kind of a volume as its field is called, such as {@code iscsi}.
   *
   * @param source has that field
   */
  private static VolumeException unable(String name, Object source) {
    String kind =
        Json.map(source).entrySet().stream()
            .filter(field -> field.getValue() instanceof Map && !OTHERS.contains(field.getKey()))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse("none");
    return new VolumeException(
        name,
        "this node itself cannot mount a volume of the kind \"%s\" here, a CSI driver may"
            .formatted(kind));
  }

  /** Mounts what a server shares. Who owns what there is the server's affair, not the pod's. */
  private Path shared(Pod pod, Volume inPod, NFSVolumeSource source, List<String> options)
      throws IOException {
    Path place = paths.volume(pod.getMetadata().getUid(), NFS, inPod.getName());
    if (!mounts.isMounted(place)) {
      Files.createDirectories(place);
      boolean readOnly = Boolean.TRUE.equals(source.getReadOnly()) || isClaimedToRead(inPod);
      String server = source.getServer();
      mounts.nfs(
          IpAddresses.inUrl(server) + ":" + source.getPath(),
          place,
          readOnly ? Stream.concat(options.stream(), Stream.of("ro")).toList() : options);
    }
    return place;
  }

  private Path driven(Pod pod, Source source, @Nullable Long group) throws IOException {
    // Databases on the node's own disk rely on their private directories staying so.
    GroupPolicy policy =
        GroupPolicy.of(
            pod,
            source.driver().equals(NodeDisk.DRIVER)
                ? GroupPolicy.ON_ROOT_MISMATCH
                : GroupPolicy.ALWAYS);
    return drivers.mount(pod, source, group, place -> policy.give(place, group));
  }

  private static Map<String, Content> readableBy(@Nullable Long group, Map<String, Content> files) {
    if (group == null) {
      return files;
    }
    Map<String, Content> readable = new LinkedHashMap<>();
    files.forEach(
        (path, content) -> readable.put(path, new Content(content.bytes(), content.mode() | 0040)));
    return readable;
  }

  private void emptyDir(Path place, EmptyDirVolumeSource source, Pod pod, Fields fields)
      throws IOException {
    boolean memory = "Memory".equals(source.getMedium());
    boolean fresh = Files.notExists(place);
    Files.createDirectories(place);
    if (memory) {
      // Also empty after a restart of the machine, when its directory is there already.
      fresh |= mounts.memory(place, memoryBytes(source, pod, fields));
    }
    if (fresh) {
      // Any user of any container may write into it.
      Ownership.mode(place, 0777);
      GroupPolicy.ALWAYS.give(place, fsGroup(pod));
    }
  }

  /** The least of its own limit, the pod's, and what the node has for pods (KEP-1967). */
  private static @Nullable Long memoryBytes(EmptyDirVolumeSource source, Pod pod, Fields fields) {
    // A container without a limit is told the node's.
    String node =
        fields.resource(pod, new Container(), new ResourceFieldSelector("", null, "limits.memory"));
    Quantity own = source.getSizeLimit();
    return Stream.of(
            own == null ? 0L : own.getNumericalAmount().longValue(),
            Objects.requireNonNullElse(PodResources.ofPod(pod.getSpec()).memoryBytes(), 0L),
            Long.parseLong(node))
        .filter(bytes -> bytes > 0)
        .min(Long::compare)
        .orElse(null);
  }

  /** Checks or makes the path as the type asks (docs: "hostPath volume types"). */
  private Path hostPath(String name, HostPathVolumeSource source) throws IOException {
    Path path = home.here(Path.of(source.getPath()));
    String type = Objects.requireNonNullElse(source.getType(), "");
    boolean fits =
        switch (type) {
          case "" -> true;
          case "DirectoryOrCreate" -> {
            Files.createDirectories(path);
            yield Files.isDirectory(path);
          }
          case "Directory" -> Files.isDirectory(path);
          case "FileOrCreate" -> {
            if (Files.notExists(path)) {
              Files.createFile(path);
            }
            yield Files.isRegularFile(path);
          }
          case "File" -> Files.isRegularFile(path);
          case "Socket", "CharDevice", "BlockDevice" -> Files.exists(path) && is(path, type);
          default -> throw new VolumeException(name, "unknown hostPath type " + type);
        };
    if (!fits) {
      throw new VolumeException(name, "hostPath type check failed: " + path + " is not a " + type);
    }
    return path;
  }

  static boolean is(Path path, String type) throws IOException {
    int kind = (int) Files.getAttribute(path, "unix:mode") & 0170000;
    return switch (type) {
      case "Socket" -> kind == 0140000;
      case "CharDevice" -> kind == 0020000;
      default -> kind == 0060000;
    };
  }

  private static @Nullable Long fsGroup(Pod pod) {
    PodSecurityContext context = pod.getSpec().getSecurityContext();
    return context == null ? null : context.getFsGroup();
  }
}
