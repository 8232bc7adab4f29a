package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.node.csi.CsiException;
import kontiki.node.csi.pb.CapacityRange;
import kontiki.node.csi.pb.NodeExpandVolumeRequest;
import kontiki.node.csi.pb.NodePublishVolumeRequest;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.csi.pb.NodeStageVolumeRequest;
import kontiki.node.csi.pb.NodeUnpublishVolumeRequest;
import kontiki.node.csi.pb.NodeUnstageVolumeRequest;
import kontiki.node.kubelet.files.IoAction;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.task.KeyedLock;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeAttachments;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mounts and unmounts pod volumes through CSI drivers. A volume's metadata is written to disk
 * before any driver call and deleted last, so a restarted kubelet can resume an interrupted
 * operation. Called by pod workers; thread-safe.
 */
public final class CsiVolumeManager {
  private static final Logger LOG = LoggerFactory.getLogger(CsiVolumeManager.class);
  private static final SeLinuxMountContext SELINUX = new SeLinuxMountContext(Path.of("/"));

  private final Dependencies deps;

  /** Serializes driver calls per volume, as the CSI specification requires. */
  private final KeyedLock operationLock = new KeyedLock();

  /**
   * Separate from {@link #operationLock} and never held with it: the pod being waited for needs
   * that lock to unmount.
   */
  private final KeyedLock acquireLock = new KeyedLock();

  /**
   * The dependencies.
   *
   * @param bootId the host's boot ID; mounts do not survive a reboot
   */
  record Dependencies(
      String node,
      String bootId,
      CsiDirectoryLayout layout,
      CsiPluginStore drivers,
      CsiApiClient objects,
      VolumesInUseTracker attachments,
      ExclusiveVolumeGuard exclusiveAccess,
      Mounter mounts) {}

  CsiVolumeManager(Dependencies deps) {
    this.deps = deps;
  }

  /** Applies the pod's fsGroup to the contents of a volume. */
  public interface FsGroupApplier {
    void apply(Path volume) throws IOException;
  }

  /**
   * Mounts a volume for a pod unless it is already mounted.
   *
   * @param group the pod's fsGroup, or null
   * @return the directory or device for the pod's containers
   */
  public Path mount(
      Pod pod, CsiVolumeSpec volume, @Nullable Long group, FsGroupApplier fsGroupApplier)
      throws IOException {
    CsiVolumePaths paths =
        deps.layout.of(pod.getMetadata().getUid(), volume.name(), volume.block());
    Optional<CsiVolumeData> existing = CsiVolumeData.read(paths.data());
    boolean mounted = existing.isPresent() && isSetUp(existing.get(), paths);
    if (!mounted) {
      setUp(new MountRequest(pod, volume, group), paths, fsGroupApplier);
      return paths.target();
    }
    boolean republish = existing.get().get(CsiVolumeData.REPUBLISH).equals("true");
    boolean changed = !existing.get().get(CsiVolumeData.CAPACITY).equals(volume.capacity());
    if (republish || changed) {
      try {
        refresh(new MountRequest(pod, volume, group), paths, existing.get());
      } catch (IOException | ApiException failure) {
        // The pod keeps its volume unchanged; the next sync retries.
        LOG.warn(
            "pod={} volume={} event=not-refreshed error={}",
            Store.key(pod),
            volume.name(),
            failure.getMessage());
      }
    }
    return paths.target();
  }

  /** A request to mount a volume for a pod. */
  private record MountRequest(Pod pod, CsiVolumeSpec volume, @Nullable Long group) {
    MountRequest withSeLinuxLabel(String label) {
      return label.isEmpty()
          ? this
          : new MountRequest(pod, volume.withMountOption("context=\"" + label + "\""), group);
    }
  }

  private boolean isSetUp(CsiVolumeData data, CsiVolumePaths paths) throws IOException {
    return data.isDone(deps.bootId, deps.mounts.isMounted(paths.target()));
  }

  private void setUp(MountRequest request, CsiVolumePaths paths, FsGroupApplier fsGroupApplier)
      throws IOException {
    CsiVolumeSpec volume = request.volume;
    CsiPlugin driver = deps.drivers.await(volume.driver());
    CsiDriverPolicy policy = driver.rules().read();
    if (volume.isEphemeral() && !policy.ephemeral()) {
      throw new IOException("volume mode \"Ephemeral\" not supported by driver " + volume.driver());
    }
    String attachment =
        policy.attachRequired() && !volume.isEphemeral()
            ? VolumeAttachments.name(volume.driver(), volume.handle(), deps.node)
            : "";
    CsiVolumeData data =
        volume
            .data(deps.node, attachment)
            .with(CsiVolumeData.REPUBLISH, "" + policy.requiresRepublish());
    try (var _ = acquireLock.lock(volume.uniqueName())) {
      String uid = request.pod.getMetadata().getUid();
      deps.exclusiveAccess.await(volume, uid);
      if (policy.seLinuxMount()) {
        var self = new CsiDirectoryLayout.PodVolume(uid, volume.name(), volume.block());
        data = SELINUX.addTo(data, volume, request.pod.getSpec(), otherUsers(self, data));
      }
      data.write(paths.data());
    }
    Map<String, String> publishContext =
        attachment.isEmpty() ? Map.of() : deps.attachments.await(volume, attachment);
    try (var _ = operationLock.lock(volume.uniqueName())) {
      Set<Type> capabilities = driver.service().capabilities();
      MountRequest labeled = request.withSeLinuxLabel(data.get(CsiVolumeData.SELINUX_LABEL));
      stage(driver, labeled, capabilities, publishContext);
      publish(driver, policy, labeled, capabilities, publishContext);
      boolean driverAppliesGroup = capabilities.contains(Type.VOLUME_MOUNT_GROUP);
      if (request.group != null && !driverAppliesGroup && policy.appliesFsGroup(volume)) {
        fsGroupApplier.apply(paths.target());
      }
      data.markedDone(deps.bootId, deps.mounts.isMounted(paths.target())).write(paths.data());
    }
    expand(driver, request, paths);
  }

  private void stage(
      CsiPlugin driver,
      MountRequest request,
      Set<Type> capabilities,
      Map<String, String> publishContext)
      throws IOException {
    CsiVolumeSpec volume = request.volume;
    if (!isStaged(volume, capabilities)) {
      return;
    }
    CsiVolumePaths stagingPaths = stagingPaths(volume);
    Optional<CsiVolumeData> existing = CsiVolumeData.read(stagingPaths.data());
    if (existing.isPresent() && isSetUp(existing.get(), stagingPaths)) {
      return;
    }
    CsiVolumeData data = volume.data(deps.node, "");
    data.write(stagingPaths.data());
    Files.createDirectories(stagingPaths.target());
    driver
        .service()
        .stage(
            NodeStageVolumeRequest.newBuilder()
                .setVolumeId(volume.handle())
                .setStagingTargetPath(driver.path(stagingPaths.target()))
                .setVolumeCapability(
                    CsiRequestFields.capability(volume, capabilities, request.group))
                .putAllPublishContext(publishContext)
                .putAllSecrets(deps.objects.secret(volume.secrets().stage()))
                .putAllVolumeContext(volume.attributes())
                .build());
    data.markedDone(deps.bootId, deps.mounts.isMounted(stagingPaths.target()))
        .write(stagingPaths.data());
  }

  private CsiVolumePaths stagingPaths(CsiVolumeSpec volume) {
    return deps.layout.staging(volume.driver(), volume.handle(), volume.name(), volume.block());
  }

  private void publish(
      CsiPlugin driver,
      CsiDriverPolicy policy,
      MountRequest request,
      Set<Type> capabilities,
      Map<String, String> publishContext)
      throws IOException {
    CsiVolumeSpec volume = request.volume;
    CsiVolumePaths paths =
        deps.layout.of(request.pod.getMetadata().getUid(), volume.name(), volume.block());
    Files.createDirectories(paths.target().getParent());
    Map<String, String> context =
        new HashMap<>(CsiRequestFields.context(volume, policy, request.pod));
    Map<String, String> secrets = new HashMap<>(deps.objects.secret(volume.secrets().publish()));
    Map<String, String> tokens =
        CsiRequestFields.tokens(policy, request.pod, deps.objects.objects());
    (policy.tokensInSecrets() ? secrets : context).putAll(tokens);
    driver
        .service()
        .publish(
            NodePublishVolumeRequest.newBuilder()
                .setVolumeId(volume.handle())
                .setStagingTargetPath(stagingTargetPath(driver, volume, capabilities))
                .setTargetPath(driver.path(paths.target()))
                .setVolumeCapability(
                    CsiRequestFields.capability(volume, capabilities, request.group))
                .setReadonly(volume.use().readOnly())
                .putAllPublishContext(publishContext)
                .putAllSecrets(secrets)
                .putAllVolumeContext(context)
                .build());
  }

  /** Returns whether the node's pods share a staging mount. Ephemeral volumes have none. */
  private static boolean isStaged(CsiVolumeSpec volume, Set<Type> capabilities) {
    return !volume.isEphemeral() && capabilities.contains(Type.STAGE_UNSTAGE_VOLUME);
  }

  private String stagingTargetPath(CsiPlugin driver, CsiVolumeSpec volume, Set<Type> capabilities) {
    return isStaged(volume, capabilities) ? driver.path(stagingPaths(volume).target()) : "";
  }

  /** Republishes the volume if the driver requires it, and expands the file system if needed. */
  private void refresh(MountRequest request, CsiVolumePaths paths, CsiVolumeData data)
      throws IOException {
    CsiPlugin driver = deps.drivers.await(request.volume.driver());
    if (data.get(CsiVolumeData.REPUBLISH).equals("true")) {
      CsiDriverPolicy policy = driver.rules().read();
      try (var _ = operationLock.lock(request.volume.uniqueName())) {
        Set<Type> capabilities = driver.service().capabilities();
        String attachment = data.get(CsiVolumeData.ATTACHMENT);
        // Earlier releases labeled only ReadWriteOncePod volumes, and did not record the label.
        String label =
            policy.seLinuxMount() && request.volume.isSinglePod()
                ? SELINUX.label(request.volume, request.pod.getSpec())
                : data.get(CsiVolumeData.SELINUX_LABEL);
        publish(
            driver,
            policy,
            request.withSeLinuxLabel(label),
            capabilities,
            deps.attachments.publishContext(attachment));
      }
    }
    if (!data.get(CsiVolumeData.CAPACITY).equals(request.volume.capacity())) {
      expand(driver, request, paths);
    }
  }

  /** Expands the file system to fill a volume that has been resized. */
  private void expand(CsiPlugin driver, MountRequest request, CsiVolumePaths paths)
      throws IOException {
    CsiVolumeSpec volume = request.volume;
    String namespace = request.pod.getMetadata().getNamespace();
    // The node disk driver gets every size this way, including the first; a controller updates its
    // PVCs.
    boolean isNodeDisk = volume.driver().equals(NodeDisk.DRIVER);
    if (!volume.isEphemeral()
        && driver.service().capabilities().contains(Type.EXPAND_VOLUME)
        && (isNodeDisk
            || deps.objects.needsExpansion(
                namespace, volume.use().claim(), volume.capacityBytes()))) {
      Set<Type> capabilities = driver.service().capabilities();
      if (!isNodeDisk && !deps.objects.beginExpansion(namespace, volume.use().claim())) {
        return;
      }
      try (var _ = operationLock.lock(volume.uniqueName())) {
        driver
            .service()
            .expand(
                NodeExpandVolumeRequest.newBuilder()
                    .setVolumeId(volume.handle())
                    .setVolumePath(driver.path(paths.target()))
                    .setStagingTargetPath(stagingTargetPath(driver, volume, capabilities))
                    .setCapacityRange(
                        CapacityRange.newBuilder().setRequiredBytes(volume.capacityBytes()))
                    .setVolumeCapability(CsiRequestFields.capability(volume, capabilities, null))
                    .putAllSecrets(deps.objects.secret(volume.secrets().expand()))
                    .build());
      } catch (CsiException failure) {
        if (!isNodeDisk) {
          deps.objects.markExpansionFailed(namespace, volume.use().claim(), failure);
        }
        if (isNodeDisk || !failure.isFailedPrecondition()) {
          throw failure;
        }
        return; // The pod can use the volume at its old size.
      }
      if (!isNodeDisk) {
        deps.objects.markExpanded(namespace, volume.use().claim(), volume.capacity());
        LOG.info("volume={} event=expanded capacity={}", volume.name(), volume.capacity());
      }
    }
    CsiVolumeData now = CsiVolumeData.read(paths.data()).orElseThrow();
    now.with(CsiVolumeData.CAPACITY, volume.capacity()).write(paths.data());
  }

  /** Returns whether a pod has CSI volumes, including partly mounted ones. */
  public boolean hasVolumes(String uid) throws IOException {
    return !deps.layout.podVolumes(uid).isEmpty();
  }

  /** Unmounts all CSI volumes, even partly mounted ones, after a pod's containers have stopped. */
  public void release(String uid) throws IOException {
    for (CsiDirectoryLayout.PodVolume podVolume : deps.layout.podVolumes(uid)) {
      CsiVolumePaths paths = deps.layout.of(podVolume);
      Optional<CsiVolumeData> data = CsiVolumeData.read(paths.data());
      if (data.isPresent()) {
        CsiPlugin driver = deps.drivers.await(data.get().get(CsiVolumeData.DRIVER));
        try (var _ = operationLock.lock(data.get().uniqueName())) {
          release(driver, podVolume, data.get());
        }
        deps.attachments.markChanged();
      } else {
        CsiVolumeData.delete(paths.data());
      }
    }
  }

  private void release(CsiPlugin driver, CsiDirectoryLayout.PodVolume podVolume, CsiVolumeData data)
      throws IOException {
    CsiVolumePaths paths = deps.layout.of(podVolume);
    String handle = data.get(CsiVolumeData.HANDLE);
    ignoreNotFound(() ->
        driver
            .service()
            .unpublish(
                NodeUnpublishVolumeRequest.newBuilder()
                    .setVolumeId(handle)
                    .setTargetPath(driver.path(paths.target()))
                    .build()));
    remove(paths.target());
    CsiVolumePaths stagingPaths =
        deps.layout.staging(
            data.get(CsiVolumeData.DRIVER), handle, podVolume.name(), podVolume.block());
    if (CsiVolumeData.read(stagingPaths.data()).isPresent()
        && otherUsers(podVolume, data).isEmpty()) {
      ignoreNotFound(() ->
          driver
              .service()
              .unstage(
                  NodeUnstageVolumeRequest.newBuilder()
                      .setVolumeId(handle)
                      .setStagingTargetPath(driver.path(stagingPaths.target()))
                      .build()));
      remove(stagingPaths.target());
      CsiVolumeData.delete(stagingPaths.data());
    }
    CsiVolumeData.delete(paths.data());
    deps.layout.removeEmptyDeviceDirs(podVolume);
  }

  /**
   * Removes a target path after the driver has released it. A driver whose pod was recreated may
   * have lost track of the volume and would leave it mounted forever.
   */
  private void remove(Path target) throws IOException {
    if (deps.mounts.isMounted(target)) {
      LOG.warn("path={} event=unmounted reason=\"the driver left it mounted\"", target);
      deps.mounts.unmountBelow(target);
    }
    Files.deleteIfExists(target);
  }

  /** Returns the volume's metadata in the other pods that use it. */
  private List<CsiVolumeData> otherUsers(CsiDirectoryLayout.PodVolume podVolume, CsiVolumeData data)
      throws IOException {
    List<CsiVolumeData> users = new ArrayList<>();
    for (CsiDirectoryLayout.PodVolume other : deps.layout.podVolumes()) {
      CsiVolumeData.read(deps.layout.of(other).data())
          .filter(each -> !other.equals(podVolume) && each.uniqueName().equals(data.uniqueName()))
          .ifPresent(users::add);
    }
    return users;
  }

  /** Ignores NOT_FOUND: a driver that does not know the volume has nothing to unmount. */
  private static void ignoreNotFound(IoAction call) throws IOException {
    try {
      call.run();
    } catch (CsiException failure) {
      if (!failure.isNotFound()) {
        throw failure;
      }
    }
  }
}
