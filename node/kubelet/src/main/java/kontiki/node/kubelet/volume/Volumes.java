package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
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
import java.util.ArrayList;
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
import kontiki.node.kubelet.files.TreeDeletion;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.Fields;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.runtime.PodResources;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.NodeDisk;
import kontiki.orchestrator.client.volume.VolumeMatch;
import org.jspecify.annotations.Nullable;

/** Sets up, refreshes and tears down the volumes of pods. Called by each pod's own thread. */
public final class Volumes {
  private static final String EMPTY_DIR = "kubernetes.io/empty-dir";
  private static final String NFS = "kubernetes.io/nfs";

  /** Each volume can be a mount, and all pods share the kernel's limit of 100,000 mounts. */
  private static final int MAX_VOLUMES = 400;

  /** The fields of a PV's spec that are objects but not volume sources. */
  private static final Set<String> OTHERS = Set.of("capacity", "claimRef", "nodeAffinity");

  private final PodPaths paths;
  private final ClusterObjects objects;
  private final Mounts mounts;
  private final DriverVolumes drivers;
  private final ImageVolumes images;
  private final HostPaths hostPaths;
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
    this.hostPaths = new HostPaths(new Home(paths.rootDir()));
  }

  /**
   * The volumes of a pod that are ready for its containers.
   *
   * @param places the host path of each volume, by name, excluding image volumes
   * @param outdated the errors of volumes that could not be refreshed and keep their previous
   *     content
   */
  public record Prepared(Map<String, Path> places, List<VolumeException> outdated) {}

  /**
   * Creates missing volumes and updates their files. One volume's failure does not stop the others.
   *
   * @throws VolumeException for the first volume that is not usable yet
   */
  public Prepared prepare(Pod pod, Fields fields) {
    List<Volume> volumes = Objects.requireNonNullElse(pod.getSpec().getVolumes(), List.of());
    Prepared prepared = new Prepared(new LinkedHashMap<>(), new ArrayList<>());
    ObjectVolumes files = new ObjectVolumes(paths, mounts, objects, pod, fields);
    VolumeException first = null;
    for (Volume volume : volumes.subList(0, Math.min(volumes.size(), MAX_VOLUMES))) {
      try {
        // An image volume is mounted later, when a container needs it and the image has been
        // pulled.
        if (volume.getImage() == null) {
          prepared.places.put(volume.getName(), prepare(pod, volume, files, fields));
        }
      } catch (IOException | ApiException | ContainerConfigException | VolumeException cause) {
        VolumeException failure = VolumeException.of(volume.getName(), cause);
        Optional<Path> lastContent = files.lastContent(volume);
        if (lastContent.isPresent()) {
          prepared.places.put(volume.getName(), lastContent.get());
          prepared.outdated.add(failure);
        } else if (first == null) {
          first = failure;
        }
      }
    }
    if (volumes.size() > MAX_VOLUMES) {
      throw new VolumeException(
          volumes.get(MAX_VOLUMES).getName(), "a pod can have at most " + MAX_VOLUMES + " volumes");
    }
    if (first != null) {
      throw first;
    }
    return prepared;
  }

  public ImageVolumes images() {
    return images;
  }

  /** Unmounts and deletes all of a pod's files on the node except its logs. Idempotent. */
  public void remove(String uid) throws IOException {
    Path directory = paths.pod(uid);
    if (Files.exists(directory)) {
      release(uid);
      images.release(uid);
      mounts.unmountBelow(directory);
      TreeDeletion.delete(directory);
    }
  }

  /** Deletes the emptyDir volumes of a terminated pod, which can no longer be read. Idempotent. */
  public void clear(String uid) throws IOException {
    Path scratch = paths.volume(uid, EMPTY_DIR, "");
    if (Files.exists(scratch)) {
      mounts.unmountBelow(scratch);
      TreeDeletion.delete(scratch);
    }
  }

  /**
   * Releases the CSI and local volumes of a pod whose containers have stopped, since another node
   * may be waiting for them. Idempotent.
   */
  public void release(String uid) throws IOException {
    locals.release(uid);
    if (drivers.has(uid)) {
      // subPath bind mounts would keep the volumes busy.
      mounts.unmountBelow(paths.subPaths(uid));
      drivers.release(uid);
    }
  }

  private Path prepare(Pod pod, Volume volume, ObjectVolumes files, Fields fields)
      throws IOException {
    String uid = pod.getMetadata().getUid();
    if (volume.getHostPath() != null) {
      return hostPaths.prepare(volume.getName(), volume.getHostPath());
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
    return files.write(volume, group).orElseThrow(() -> unable(volume.getName(), volume));
  }

  /** Prepares the PV that a PVC is bound to, and returns its host path. */
  private Path claimed(Pod pod, Volume inPod, String claim, @Nullable Long group)
      throws IOException {
    String name = inPod.getName();
    PersistentVolume volume =
        objects
            .volumeOf(pod.getMetadata().getNamespace(), claim)
            .orElseThrow(() ->
                new VolumeException(name, "persistentvolumeclaim \"" + claim + "\" is not bound"));
    requireOnThisNode(pod, name, volume);
    PersistentVolumeSpec spec = volume.getSpec();
    if (spec.getHostPath() != null) {
      return hostPaths.prepare(name, spec.getHostPath());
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

  /** A pod must never start on an empty directory in place of its data. */
  private void requireOnThisNode(Pod pod, String name, PersistentVolume volume) {
    String volumeName = volume.getMetadata().getName();
    String node = pod.getSpec().getNodeName();
    // As in Kubernetes, a change of the node's labels does not affect a running pod.
    if (volume.getSpec().getNodeAffinity() != null
        && !LocalVolumes.hasStarted(pod)
        && objects.node(node).filter(own -> VolumeMatch.isReachedFrom(volume, own)).isEmpty()) {
      throw new VolumeException(
          name,
          "the node affinity of PersistentVolume %s does not match node %s: run the pod on a node that matches"
              .formatted(volumeName, node));
    }
    Optional<Path> directory = NodeDisk.handle(volume).map(paths.disks()::resolve);
    if (NodeDisk.hasData(volume) && directory.filter(Files::notExists).isPresent()) {
      throw new VolumeException(
          name,
          "the directory %s of PersistentVolume %s is missing on node %s: restore it, or create it to start without the data"
              .formatted(directory.get(), volumeName, node));
    }
  }

  private static boolean isClaimedToRead(Volume inPod) {
    var claim = inPod.getPersistentVolumeClaim();
    return claim != null && Boolean.TRUE.equals(claim.getReadOnly());
  }

  /**
   * Returns an error that names the volume's type by its field, such as {@code iscsi}.
   *
   * @param source the object that has that field
   */
  private static VolumeException unable(String name, Object source) {
    String kind =
        Json.map(source).entrySet().stream()
            .filter(field -> field.getValue() instanceof Map && !OTHERS.contains(field.getKey()))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse("none");
    return new VolumeException(
        name, "volume type \"%s\" is not supported by this node: use a CSI driver".formatted(kind));
  }

  /** Mounts an NFS export. The server controls file ownership, so fsGroup is not applied. */
  private Path shared(Pod pod, Volume inPod, NFSVolumeSource source, List<String> options)
      throws IOException {
    Path place = paths.volume(pod.getMetadata().getUid(), NFS, inPod.getName());
    if (!mounts.isMounted(place)) {
      boolean readOnly = Boolean.TRUE.equals(source.getReadOnly()) || isClaimedToRead(inPod);
      NfsExport export = NfsExport.of(source.getServer(), source.getPath(), options, readOnly);
      mounts.nfs(export.source(), Files.createDirectories(place), export.options());
    }
    return place;
  }

  private Path driven(Pod pod, Source source, @Nullable Long group) throws IOException {
    // Databases on the node's local disk rely on their private directories staying private.
    GroupPolicy policy =
        GroupPolicy.of(
            pod,
            source.driver().equals(NodeDisk.DRIVER)
                ? GroupPolicy.ON_ROOT_MISMATCH
                : GroupPolicy.ALWAYS);
    return drivers.mount(pod, source, group, place -> policy.give(place, group));
  }

  private void emptyDir(Path place, EmptyDirVolumeSource source, Pod pod, Fields fields)
      throws IOException {
    String medium = Objects.requireNonNullElse(source.getMedium(), "");
    boolean memory = medium.equals("Memory");
    boolean fresh = Files.notExists(place);
    if (fresh && !memory && !medium.isEmpty()) {
      throw new IOException(
          "the medium \"" + medium + "\" is not supported: use Memory, or none for the disk");
    }
    Files.createDirectories(place);
    if (memory) {
      // The tmpfs is also new after a reboot, when its directory already exists.
      fresh |= mounts.memory(place, memoryBytes(source, pod, fields));
    }
    if (fresh) {
      // Writable by any container user.
      Ownership.mode(place, 0777);
      GroupPolicy.ALWAYS.give(place, fsGroup(pod));
    }
  }

  /**
   * Returns the smallest of the volume's sizeLimit, the pod's memory limit and the node's
   * allocatable memory (KEP-1967).
   */
  private static @Nullable Long memoryBytes(EmptyDirVolumeSource source, Pod pod, Fields fields) {
    // For a container without a limit, the downward API returns the node's allocatable.
    String node =
        fields.resource(pod, new Container(), new ResourceFieldSelector("", null, "limits.memory"));
    Quantity own = source.getSizeLimit();
    return Stream.of(
            own == null ? 0L : Fields.amount(own).longValue(),
            Objects.requireNonNullElse(PodResources.ofPod(pod.getSpec()).memoryBytes(), 0L),
            Long.parseLong(node))
        .filter(bytes -> bytes > 0)
        .min(Long::compare)
        .orElse(null);
  }

  private static @Nullable Long fsGroup(Pod pod) {
    PodSecurityContext context = pod.getSpec().getSecurityContext();
    return context == null ? null : context.getFsGroup();
  }
}
