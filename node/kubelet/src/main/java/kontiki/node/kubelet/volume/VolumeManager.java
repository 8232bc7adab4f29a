package kontiki.node.kubelet.volume;

import static kontiki.node.kubelet.plan.PodSpecDefaults.isReadOnlyPvc;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import io.fabric8.kubernetes.api.model.NFSVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceFieldSelector;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.csi.CsiVolumeManager;
import kontiki.node.kubelet.csi.CsiVolumeSpec;
import kontiki.node.kubelet.csi.KubeletRootDir;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.DownwardApiResolver;
import kontiki.node.kubelet.runtime.HugePages;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import org.jspecify.annotations.Nullable;

/** Sets up, refreshes and tears down the volumes of pods. Called by each pod's own thread. */
public final class VolumeManager {
  private static final String EMPTY_DIR = "kubernetes.io/empty-dir";
  private static final String NFS = "kubernetes.io/nfs";

  /** Each volume can be a mount, and all pods share the kernel's limit of 100,000 mounts. */
  private static final int MAX_VOLUMES = 400;

  /** The fields of a PV's spec that are objects but not volume sources. */
  private static final Set<String> NON_SOURCE_FIELDS =
      Set.of("capacity", "claimRef", "nodeAffinity");

  private final PodPaths paths;
  private final KubeletApiObjectLookup objects;
  private final Mounter mounts;
  private final CsiVolumeManager drivers;
  private final ImageVolumes images;
  private final HostPathVolumes hostPaths;
  private final LocalVolumes localVolumes;
  private final VolumeMetrics metrics = new VolumeMetrics();

  public VolumeManager(
      PodPaths paths,
      KubeletApiObjectLookup objects,
      Mounter mounts,
      CsiVolumeManager drivers,
      ImageVolumes images) {
    this.paths = paths;
    this.objects = objects;
    this.mounts = mounts;
    this.drivers = drivers;
    this.images = images;
    this.localVolumes = new LocalVolumes(paths, mounts);
    this.hostPaths = new HostPathVolumes(new KubeletRootDir(paths.rootDir()));
  }

  /**
   * The volumes of a pod that are ready for its containers.
   *
   * @param hostPathsByName the host path of each volume, by name, excluding image volumes
   * @param refreshFailures the errors of volumes that could not be refreshed and keep their
   *     previous content
   */
  public record PreparedVolumes(
      Map<String, Path> hostPathsByName, List<VolumeException> refreshFailures) {}

  /**
   * Creates missing volumes and updates their files. One volume's failure does not stop the others.
   *
   * @throws VolumeException for the first volume that is not usable yet
   */
  public PreparedVolumes prepare(Pod pod, DownwardApiResolver fields) {
    List<Volume> volumes = pod.getSpec().getVolumes();
    PreparedVolumes prepared = new PreparedVolumes(new LinkedHashMap<>(), new ArrayList<>());
    ObjectVolumeWriter files = new ObjectVolumeWriter(paths, mounts, objects, pod, fields);
    VolumeException firstFailure = null;
    for (Volume volume : volumes.subList(0, Math.min(volumes.size(), MAX_VOLUMES))) {
      if (volume.getImage() != null) {
        // Mounted later, when a container needs it and the image has been pulled.
        continue;
      }
      VolumeMetrics.Mount mount = metrics.startMount(pod, volume);
      try {
        prepared.hostPathsByName.put(volume.getName(), prepare(pod, volume, files, fields, mount));
        mount.finish(true);
      } catch (IOException | ApiException | ContainerConfigException | VolumeException cause) {
        mount.finish(false);
        VolumeException failure = VolumeException.of(volume.getName(), cause);
        Optional<Path> lastContent = files.lastContent(volume);
        if (lastContent.isPresent()) {
          prepared.hostPathsByName.put(volume.getName(), lastContent.get());
          prepared.refreshFailures.add(failure);
        } else if (firstFailure == null) {
          firstFailure = failure;
        }
      }
    }
    if (volumes.size() > MAX_VOLUMES) {
      throw new VolumeException(
          volumes.get(MAX_VOLUMES).getName(), "a pod can have at most " + MAX_VOLUMES + " volumes");
    }
    if (firstFailure != null) {
      throw firstFailure;
    }
    return prepared;
  }

  public void writeMetrics(MetricsWriter out) {
    metrics.write(out);
  }

  public ImageVolumes images() {
    return images;
  }

  /** Unmounts and deletes all of a pod's files on the node except its logs. Idempotent. */
  public void remove(String uid) throws IOException {
    Path directory = paths.pod(uid);
    if (Files.exists(directory)) {
      release(uid);
    }
    metrics.unmount(
        uid,
        _ -> true,
        () -> {
          if (Files.exists(directory)) {
            images.release(uid);
            mounts.unmountBelow(directory);
            TreeDeleter.delete(directory);
          }
        });
  }

  /** Deletes the emptyDir volumes of a terminated pod, which can no longer be read. Idempotent. */
  public void deleteEmptyDirs(String uid) throws IOException {
    Path scratch = paths.volume(uid, EMPTY_DIR, "");
    if (Files.exists(scratch)) {
      mounts.unmountBelow(scratch);
      TreeDeleter.delete(scratch);
    }
  }

  /**
   * Releases the CSI and local volumes of a pod whose containers have stopped, since another node
   * may be waiting for them. Idempotent.
   */
  public void release(String uid) throws IOException {
    localVolumes.release(uid);
    if (drivers.hasVolumes(uid)) {
      // subPath bind mounts would keep the volumes busy.
      mounts.unmountBelow(paths.subPaths(uid));
      metrics.unmount(
          uid, plugin -> plugin.startsWith(VolumeMetrics.CSI), () -> drivers.release(uid));
    }
  }

  private Path prepare(
      Pod pod,
      Volume volume,
      ObjectVolumeWriter files,
      DownwardApiResolver fields,
      VolumeMetrics.Mount mount)
      throws IOException {
    String uid = pod.getMetadata().getUid();
    if (volume.getHostPath() != null) {
      return hostPaths.prepare(volume.getName(), withNodePath(volume.getHostPath()));
    }
    Long group = fsGroup(pod);
    Optional<String> claim = Claims.name(pod, volume);
    if (claim.isPresent()) {
      return preparePvc(pod, volume, claim.get(), group, mount);
    }
    if (volume.getCsi() != null) {
      return mountCsi(pod, CsiVolumeSpec.inline(pod, volume, volume.getCsi()), group);
    }
    if (volume.getNfs() != null) {
      return mountNfs(pod, volume, volume.getNfs(), List.of());
    }
    if (volume.getEmptyDir() != null) {
      Path directory = paths.volume(uid, EMPTY_DIR, volume.getName());
      prepareEmptyDir(directory, volume.getEmptyDir(), pod, fields);
      return directory;
    }
    return files.write(volume, group).orElseThrow(() -> unsupportedType(volume.getName(), volume));
  }

  /** A pod's own volumes are mapped, but not PersistentVolumes, whose data must stay in place. */
  private HostPathVolumeSource withNodePath(HostPathVolumeSource source) {
    Path path = paths.toNodePath(Path.of(source.getPath()));
    return new HostPathVolumeSource(path.toString(), source.getType());
  }

  /** Prepares the PV that a PVC is bound to, and returns its host path. */
  private Path preparePvc(
      Pod pod, Volume podVolume, String claim, @Nullable Long group, VolumeMetrics.Mount mount)
      throws IOException {
    String name = podVolume.getName();
    PersistentVolume volume =
        objects
            .volumeOf(pod.getMetadata().getNamespace(), claim)
            .orElseThrow(() ->
                new VolumeException(name, "persistentvolumeclaim \"" + claim + "\" is not bound"));
    mount.boundTo(volume.getSpec());
    requireOnThisNode(pod, name, volume);
    PersistentVolumeSpec spec = volume.getSpec();
    if (spec.getHostPath() != null) {
      Path path = hostPaths.prepare(name, spec.getHostPath());
      new HostPathUsage(paths.rootDir()).record(volume);
      return path;
    }
    if (spec.getCsi() != null) {
      return mountCsi(pod, CsiVolumeSpec.of(volume, podVolume, claim), group);
    }
    if (spec.getNfs() != null) {
      return mountNfs(pod, podVolume, spec.getNfs(), spec.getMountOptions());
    }
    if (spec.getLocal() == null) {
      throw unsupportedType(name, spec);
    }
    return localVolumes.prepare(pod, name, volume, isReadOnlyPvc(podVolume) ? null : group);
  }

  /** A pod must never start on an empty directory in place of its data. */
  private void requireOnThisNode(Pod pod, String name, PersistentVolume volume) {
    String volumeName = volume.getMetadata().getName();
    String node = pod.getSpec().getNodeName();
    // As in Kubernetes, a change of the node's labels does not affect a running pod.
    if (volume.getSpec().getNodeAffinity() != null
        && !LocalVolumes.hasStarted(pod)
        && objects
            .node(node)
            .filter(own -> VolumeMatch.matchesNodeAffinity(volume, own))
            .isEmpty()) {
      throw new VolumeException(
          name,
          "the node affinity of PersistentVolume %s does not match node %s: run the pod on a node that matches"
              .formatted(volumeName, node));
    }
    Optional<Path> directory = NodeDisk.handle(volume).map(paths.disks()::resolve);
    if (directory
        .filter(Files::notExists)
        .filter(
            path -> NodeDisk.hasData(volume) || Files.exists(NodeDiskDriver.missingMarker(path)))
        .isPresent()) {
      throw new VolumeException(
          name,
          "the directory %s of PersistentVolume %s is missing on node %s: restore it, or create it to start without the data"
              .formatted(directory.get(), volumeName, node));
    }
  }

  /** Returns an error that names the volume's type by its source field, such as {@code iscsi}. */
  private static VolumeException unsupportedType(String name, Object source) {
    String kind =
        Json.map(source).entrySet().stream()
            .filter(field ->
                field.getValue() instanceof Map && !NON_SOURCE_FIELDS.contains(field.getKey()))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse("none");
    return new VolumeException(
        name, "volume type \"%s\" is not supported by this node: use a CSI driver".formatted(kind));
  }

  /** Mounts an NFS export. The server controls file ownership, so fsGroup is not applied. */
  private Path mountNfs(Pod pod, Volume podVolume, NFSVolumeSource source, List<String> options)
      throws IOException {
    Path directory = paths.volume(pod.getMetadata().getUid(), NFS, podVolume.getName());
    if (!mounts.isMounted(directory)) {
      boolean readOnly = Boolean.TRUE.equals(source.getReadOnly()) || isReadOnlyPvc(podVolume);
      NfsExport export = NfsExport.of(source.getServer(), source.getPath(), options, readOnly);
      mounts.mountNfs(export.source(), Files.createDirectories(directory), export.options());
    }
    return directory;
  }

  private Path mountCsi(Pod pod, CsiVolumeSpec source, @Nullable Long group) throws IOException {
    // Databases on the node's local disk rely on their private directories staying private.
    FsGroupChangePolicy policy =
        FsGroupChangePolicy.of(
            pod,
            source.driver().equals(NodeDisk.DRIVER)
                ? FsGroupChangePolicy.ON_ROOT_MISMATCH
                : FsGroupChangePolicy.ALWAYS);
    return drivers.mount(pod, source, group, directory -> policy.apply(directory, group));
  }

  private void prepareEmptyDir(
      Path directory, EmptyDirVolumeSource source, Pod pod, DownwardApiResolver fields)
      throws IOException {
    String medium = Objects.requireNonNullElse(source.getMedium(), "");
    boolean memory = medium.equals("Memory");
    boolean hugePages = medium.startsWith(HugePages.MEDIUM);
    boolean created = Files.notExists(directory);
    if (created && !memory && !hugePages && !medium.isEmpty()) {
      throw new IOException(
          "the medium \""
              + medium
              + "\" is not supported: use Memory, HugePages, or none for the disk");
    }
    Files.createDirectories(directory);
    if (memory) {
      // The tmpfs is also new after a reboot, when its directory already exists.
      created |= mounts.mountTmpfs(directory, memoryBytes(source, pod, fields));
    } else if (hugePages) {
      created |= mounts.mountHugePages(directory, HugePages.mountOptions(pod.getSpec(), medium));
    }
    if (created) {
      // Writable by any container user.
      FileModeAndGroup.mode(directory, memory ? 01777 : 0777);
      FsGroupChangePolicy.ALWAYS.apply(directory, fsGroup(pod));
    }
  }

  /**
   * Returns the smallest of the volume's sizeLimit, the pod's memory limit and the node's
   * allocatable memory (KEP-1967).
   */
  private static @Nullable Long memoryBytes(
      EmptyDirVolumeSource source, Pod pod, DownwardApiResolver fields) {
    // For a container without a limit, the downward API returns the node's allocatable.
    String node =
        fields.resource(pod, new Container(), new ResourceFieldSelector("", null, "limits.memory"));
    Quantity own = source.getSizeLimit();
    return Stream.of(
            own == null ? 0L : DownwardApiResolver.amount(own).longValue(),
            Objects.requireNonNullElse(
                PodCgroupResourceCalculator.ofPod(pod.getSpec()).memoryBytes(), 0L),
            Long.parseLong(node))
        .filter(bytes -> bytes > 0)
        .min(Long::compare)
        .orElse(null);
  }

  private static @Nullable Long fsGroup(Pod pod) {
    return PodSpecDefaults.securityContext(pod.getSpec()).getFsGroup();
  }
}
