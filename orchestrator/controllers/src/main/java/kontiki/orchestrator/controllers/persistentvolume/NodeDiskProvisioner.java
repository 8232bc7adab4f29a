package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.jspecify.annotations.Nullable;

/**
 * Provisions PVs on the nodes' local disks and maintains the default StorageClass for them.
 *
 * <p>A node creates the directory when the first pod starts, or for a clone before its PVC is
 * bound. It deletes the directory, or keeps it for undo, only on request, after the PVC is gone. A
 * finalizer keeps the PV until then, no matter who deletes it. Data is never deleted merely because
 * another object was not found.
 */
public final class NodeDiskProvisioner extends Controller {
  private static final String PROVISIONING_FAILED = "ProvisioningFailed";

  /** A blocked PVC or PV may become unblocked without any change to the object itself. */
  private static final Duration RESYNC_PERIOD = Duration.ofSeconds(15);

  private static final Duration COPY_POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration COPY_RETRY_DELAY = Duration.ofSeconds(30);

  private final Resource<PersistentVolumeClaim> claims =
      client.resource(PersistentVolumeClaim.class);
  private final Resource<PersistentVolume> volumes = client.resource(PersistentVolume.class);
  private final Resource<StorageClass> classes = client.resource(StorageClass.class);
  private final Resource<Node> nodes = client.resource(Node.class);
  private final Store<PersistentVolumeClaim> claimStore = cluster.volumeClaims.store();
  private final Store<PersistentVolume> volumeStore = cluster.volumes.store();
  private final Store<StorageClass> classStore = cluster.storageClasses.store();
  private final Store<Pod> podStore = cluster.pods.store();
  private final Events events = eventRecorder(NodeDisk.DRIVER);
  private final VolumeOwnerRecorder owners =
      new VolumeOwnerRecorder(client, claimStore, cluster.resourceQuotas.store());

  /** Where the data of a new volume comes from. */
  private enum Source {
    CLONE(NodeDisk.COPY_OF, "from", "copy"),
    DELETED_VOLUME(NodeDisk.RESTORE_OF, "restore", "restore");

    final String annotation;
    final String path;
    final String verb;

    Source(String annotation, String path, String verb) {
      this.annotation = annotation;
      this.path = path;
      this.verb = verb;
    }
  }

  /**
   * @param className the name of the StorageClass to maintain
   */
  public NodeDiskProvisioner(ControllerContext context, String className) {
    super("node-disk-provisioner", context);
    WorkQueue<String> classQueue = new WorkQueue<>(clock);
    WorkQueue<String> volumeQueue = new WorkQueue<>(clock);
    addLoop(new WorkLoop<>("node-disk-class", classQueue, this::ensureStorageClass));
    addLoop(context.loop("node-disk-claims", cluster.volumeClaims, queue, this::provision));
    addLoop(context.loop("node-disk-volumes", cluster.volumes, volumeQueue, this::syncVolume));
    classQueue.add(className);
    cluster.storageClasses.handler(ResourceHandler.each(_ -> classQueue.add(className)));
    enqueueChanges(cluster.volumeClaims, NodeDiskProvisioner::needsProvisioning);
    cluster.volumes.handler(
        ResourceHandler.each(volume -> {
          if (NodeDisk.handle(volume).isPresent()) {
            volumeQueue.add(Store.key(volume));
          }
        }));
    cluster.volumeClaims.handler(
        ResourceHandler.each(claim ->
            volumeStore.byIndex(Indexes.CLAIM, Store.key(claim)).stream()
                .filter(volume -> NodeDisk.handle(volume).isPresent())
                .forEach(volume -> volumeQueue.add(Store.key(volume)))));
    cluster.pods.handler(
        ResourceHandler.each(pod ->
            Claims.keysOf(pod).stream()
                .flatMap(claim -> volumeStore.byIndex(Indexes.CLAIM, claim).stream())
                .filter(this::isNewlyUsed)
                .forEach(volume -> volumeQueue.add(Store.key(volume)))));
  }

  /**
   * Creates the StorageClass if it is missing. User changes to it are preserved. Beside other
   * classes it is not the default: as the newest, it would win over the one that the operator
   * marks.
   */
  private @Nullable Duration ensureStorageClass(String name) {
    if (classStore.get(name).isEmpty()) {
      StorageClass storageClass =
          new StorageClassBuilder()
              .withNewMetadata()
              .withName(name)
              .addToAnnotations(
                  "storageclass.kubernetes.io/is-default-class",
                  Boolean.toString(classStore.list().isEmpty()))
              .endMetadata()
              .withProvisioner(NodeDisk.DRIVER)
              .withReclaimPolicy("Delete")
              .withAllowVolumeExpansion(true)
              .withVolumeBindingMode("WaitForFirstConsumer")
              .build();
      ApiCalls.createIfAbsent(classes, storageClass);
    }
    return null;
  }

  private static boolean needsProvisioning(PersistentVolumeClaim claim) {
    return NodeDisk.DRIVER.equals(
            Claims.annotation(claim.getMetadata(), PersistentVolumeController.PROVISIONER))
        && Claims.volumeName(claim).isEmpty()
        && !claim.isMarkedForDeletion();
  }

  private @Nullable Duration provision(String key) {
    Optional<PersistentVolumeClaim> found =
        claimStore.get(key).filter(NodeDiskProvisioner::needsProvisioning);
    if (found.isEmpty() || volumeStore.get(NodeDisk.handle(found.get())).isPresent()) {
      return null;
    }
    PersistentVolumeClaim claim = found.get();
    Optional<StorageClass> storageClass = classStore.get(Claims.storageClass(claim));
    String node = Claims.annotation(claim.getMetadata(), Claims.SELECTED_NODE);
    if (storageClass.isEmpty()) {
      return RESYNC_PERIOD;
    }
    if (node.isEmpty()
        && "WaitForFirstConsumer".equals(storageClass.get().getVolumeBindingMode())) {
      return null;
    }
    Optional<Node> selectedNode = node.isEmpty() ? Optional.empty() : nodes.find(node);
    switch (new LocalPvProvisioningPlanner(claimStore::get, volumeStore::get)
        .decide(claim, storageClass.get(), selectedNode)) {
      case LocalPvProvisioningPlanner.Provision(PersistentVolume volume) -> {
        ApiCalls.createIfAbsent(volumes, volume);
        if (NodeDiskStep.source(volume).isEmpty() && NodeDiskStep.restoreSource(volume).isEmpty()) {
          recordSuccess(claim, volume);
        }
      }
      case LocalPvProvisioningPlanner.Reject(String message) -> {
        events.warning(claim, PROVISIONING_FAILED, message);
        return RESYNC_PERIOD;
      }
      case LocalPvProvisioningPlanner.Reschedule(String message) -> {
        events.warning(claim, PROVISIONING_FAILED, message + "; rescheduling the pod");
        var unselected =
            new PersistentVolumeClaimBuilder(claim)
                .editMetadata()
                .removeFromAnnotations(Claims.SELECTED_NODE);
        claims.update(unselected.endMetadata().build());
      }
    }
    return null;
  }

  private void recordSuccess(HasMetadata eventTarget, PersistentVolume volume) {
    events.normal(
        eventTarget,
        "ProvisioningSucceeded",
        "Successfully provisioned volume " + volume.getMetadata().getName());
  }

  private @Nullable Duration syncVolume(String name) {
    Optional<PersistentVolume> found = volumeStore.get(name);
    if (found.isEmpty()) {
      return null;
    }
    PersistentVolume volume = found.get();
    var changed = new PersistentVolumeBuilder(volume).editMetadata();
    switch (NodeDiskStep.of(volume, volumeStore::list)) {
      case ADD_FINALIZER -> {
        volumes.update(changed.addToFinalizers(NodeDiskStep.FINALIZER).endMetadata().build());
      }
      case COPY -> {
        return populate(volume, Source.CLONE, Map.of());
      }
      case RESTORE -> {
        if (VolumeOwner.recordedOn(volume).isEmpty()) {
          return owners.record(volume) ? null : RESYNC_PERIOD;
        }
        return populate(volume, Source.DELETED_VOLUME, owners.requestBody(volume));
      }
      case DELETE -> {
        volumes.deleteIfPresent(name, DeleteOptions.DEFAULT);
      }
      case WAIT -> {
        return RESYNC_PERIOD;
      }
      case REMOVE_FINALIZER -> {
        if (!NodeDiskStep.isRetained(volume)) {
          deleteDirectory(volume);
        }
        volumes.update(changed.removeFromFinalizers(NodeDiskStep.FINALIZER).endMetadata().build());
      }
      case NOTHING -> {
        if (isNewlyUsed(volume)) {
          volumes.update(changed.addToAnnotations(NodeDisk.HAS_DATA, "true").endMetadata().build());
        } else if (NodeDisk.handle(volume).isPresent()
            && VolumeMatch.phase(volume).equals("Bound")) {
          owners.record(volume);
        }
      }
    }
    return null;
  }

  /** Returns whether a container has used the volume and the PV is not yet annotated as used. */
  private boolean isNewlyUsed(PersistentVolume volume) {
    var claim = volume.getSpec().getClaimRef();
    String node = NodeDisk.node(volume);
    return NodeDisk.handle(volume).isPresent()
        && !NodeDisk.hasData(volume)
        && VolumeMatch.phase(volume).equals("Bound")
        && claim != null
        && podStore
            .byIndex(Indexes.CLAIM, Store.key(claim.getNamespace(), claim.getName()))
            .stream()
            .filter(pod -> node.isEmpty() || node.equals(pod.getSpec().getNodeName()))
            .anyMatch(pod -> hasRunSince(pod, volume.getMetadata().getCreationTimestamp()));
  }

  /** A pod that ran before the PV was created used an earlier PVC of the same name. */
  private static boolean hasRunSince(Pod pod, String created) {
    return pod.getStatus() != null
        && Stream.of(
                pod.getStatus().getInitContainerStatuses(), pod.getStatus().getContainerStatuses())
            .flatMap(List::stream)
            .flatMap(status -> Stream.of(status.getState(), status.getLastState()))
            .filter(Objects::nonNull)
            .anyMatch(state ->
                state.getRunning() != null
                    || (state.getTerminated() != null
                        && isAtOrAfter(state.getTerminated().getStartedAt(), created)));
  }

  private static boolean isAtOrAfter(@Nullable String time, String other) {
    return time != null && !Instant.parse(time).isBefore(Instant.parse(other));
  }

  /**
   * Asks the node to fill a new volume. It returns 409 until the data is there and synced to disk.
   */
  private @Nullable Duration populate(PersistentVolume volume, Source kind, Object body) {
    String node = NodeDisk.node(volume);
    String source = Claims.annotation(volume.getMetadata(), kind.annotation);
    HasMetadata eventTarget =
        Optional.ofNullable(volume.getSpec().getClaimRef())
            .<HasMetadata>flatMap(claim -> claimStore.get(claim.getNamespace(), claim.getName()))
            .orElse(volume);
    try {
      nodes.subresource("PUT", node, path(volume) + "/" + kind.path + "/" + source, body);
    } catch (ApiException e) {
      if (e.code() == 409) {
        return COPY_POLL_INTERVAL;
      }
      events.warning(
          eventTarget,
          PROVISIONING_FAILED,
          "node %s failed to %s the volume %s, will retry: %s"
              .formatted(node, kind.verb, source, e.getMessage()));
      return COPY_RETRY_DELAY;
    }
    var completed =
        new PersistentVolumeBuilder(volume)
            .editMetadata()
            .removeFromAnnotations(kind.annotation)
            .addToAnnotations(NodeDisk.HAS_DATA, "true");
    recordSuccess(eventTarget, volumes.update(completed.endMetadata().build()));
    return null;
  }

  private static String path(PersistentVolume volume) {
    return "proxy/disks/" + NodeDisk.handle(volume).orElseThrow();
  }

  private void deleteDirectory(PersistentVolume volume) {
    String node = NodeDisk.node(volume);
    // There is nothing to delete if the node was removed, or if a manually created PV names no
    // node.
    if (!node.isEmpty() && nodes.find(node).isPresent()) {
      nodes.subresource("DELETE", node, path(volume), owners.requestBody(volume));
    }
  }
}
