package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.controllers.PendingEvent;
import kontiki.orchestrator.controllers.WrittenVersionTracker;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import org.jspecify.annotations.Nullable;

/**
 * Binds PVCs to PVs and releases PVs whose PVCs were deleted. Runs one loop for PVCs and one for
 * PVs. A write by either loop requeues the other side of the binding.
 */
public final class PersistentVolumeController extends Controller {
  /** Pending PVCs are retried periodically, because PVs come and go. */
  private static final Duration RESYNC_PERIOD = Duration.ofSeconds(15);

  private static final Duration STALE_CACHE_RETRY = Duration.ofSeconds(1);
  static final String PROVISIONER = "volume.kubernetes.io/storage-provisioner";
  private static final String BETA_PROVISIONER = "volume.beta.kubernetes.io/storage-provisioner";
  static final String PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";

  private final Resource<PersistentVolume> volumes = client.resource(PersistentVolume.class);
  private final Resource<PersistentVolumeClaim> claims =
      client.resource(PersistentVolumeClaim.class);
  private final Store<PersistentVolume> volumeStore = cluster.volumes.store();
  private final Store<PersistentVolumeClaim> claimStore = cluster.volumeClaims.store();
  private final Store<StorageClass> classStore = cluster.storageClasses.store();
  private final Events events = eventRecorder("persistentvolume-controller");
  private final WrittenVersionTracker writtenVersions = new WrittenVersionTracker();
  private final PersistentVolumeBinder binder;
  private final VolumeRecycler recycler;
  private final WorkQueue<String> volumeQueue = new WorkQueue<>(clock);

  /** Creates the controller. The recycler's client needs access to {@code nodes/proxy}. */
  public PersistentVolumeController(ControllerContext context, ApiClient recyclerClient) {
    super("persistentvolume-binder", context);
    this.binder = new PersistentVolumeBinder(client, writtenVersions);
    this.recycler = new VolumeRecycler(recyclerClient, cluster.nodes.store(), events);
    addLoop(context.loop("persistentvolume-claims", cluster.volumeClaims, queue, this::syncClaim));
    addLoop(
        context.loop("persistentvolume-volumes", cluster.volumes, volumeQueue, this::syncVolume));
    cluster.volumeClaims.handler(ResourceHandler.each(this::claimChanged));
    cluster.volumes.handler(ResourceHandler.each(this::volumeChanged));
    cluster.pods.handler(
        ResourceHandler.onChange(
            (_, _) -> false,
            pod ->
                Claims.keysOf(pod).stream()
                    .flatMap(key -> claimStore.get(key).stream())
                    .filter(claim -> !Claims.isBound(claim))
                    .forEach(this::enqueue)));
    cluster.storageClasses.handler(
        ResourceHandler.each(found -> {
          enqueueUnboundClaims(found.getMetadata().getName());
          enqueueUnboundClaims("");
        }));
  }

  private void claimChanged(PersistentVolumeClaim claim) {
    enqueue(claim);
    // Include PVs that the PVC does not name: it may have bound another PV or been deleted.
    volumeStore
        .byIndex(Indexes.CLAIM, Store.key(claim))
        .forEach(volume -> volumeQueue.add(Store.key(volume)));
  }

  private void volumeChanged(PersistentVolume volume) {
    volumeQueue.add(Store.key(volume));
    ObjectReference claim = volume.getSpec().getClaimRef();
    if (claim != null) {
      queue.add(Store.key(claim.getNamespace(), claim.getName()));
    } else {
      // A PVC that names this PV may be bound to it, and gets it back.
      claimStore
          .byIndex(ControllerSharedInformers.VOLUME, Store.key(volume))
          .forEach(this::enqueue);
      if (VolumeMatch.phase(volume).equals("Available")) {
        enqueueUnboundClaims(VolumeMatch.storageClass(volume));
      }
    }
  }

  private void enqueueUnboundClaims(String storageClass) {
    claimStore
        .byIndex(ControllerSharedInformers.UNBOUND_CLASS, storageClass)
        .forEach(this::enqueue);
  }

  private @Nullable Duration syncClaim(String key) {
    Optional<PersistentVolumeClaim> found = claimStore.get(key);
    if (found.isEmpty()) {
      writtenVersions.forget(key);
      return null;
    }
    PersistentVolumeClaim claim = found.get();
    if (writtenVersions.isOutdated(claim)) {
      return null;
    }
    String named = Claims.volumeName(claim);
    List<PersistentVolume> candidates =
        named.isEmpty() ? volumeStore.list() : volumeStore.get(named).stream().toList();
    switch (new ClaimBindingPlanner(candidates, classStore.list()).decide(claim)) {
      case ClaimBindingStep.Bind bind -> {
        if (writtenVersions.isOutdated(bind.volume())) {
          return STALE_CACHE_RETRY;
        }
        if (bind.volume().isMarkedForDeletion() && bind.volume().getSpec().getClaimRef() == null) {
          // Someone has cleared the reference so that the deletion can finish.
          return RESYNC_PERIOD;
        }
        binder.bind(claim, bind.volume());
        return null;
      }
      case ClaimBindingStep.AssignDefaultClass use -> {
        var changed = new PersistentVolumeClaimBuilder(claim).editSpec();
        binder.recordWrite(
            claims.update(changed.withStorageClassName(use.name()).endSpec().build()));
        return null;
      }
      case ClaimBindingStep.Provision provision -> provision(claim, provision.provisioner());
      case ClaimBindingStep.SetPhase step -> {
        if (step.phase().equals("Lost") && existsButNotCached(Claims.volumeName(claim))) {
          return STALE_CACHE_RETRY;
        }
        setPhase(claim, withWaitingPods(claim, step));
      }
    }
    return RESYNC_PERIOD;
  }

  /** If pods already wait for a PVC with delayed binding, names them in the event. */
  private ClaimBindingStep.SetPhase withWaitingPods(
      PersistentVolumeClaim claim, ClaimBindingStep.SetPhase step) {
    if (!step.reason().equals("WaitForFirstConsumer")) {
      return step;
    }
    String name = claim.getMetadata().getName();
    List<String> waiting =
        cluster.pods.store().inNamespace(claim.getMetadata().getNamespace()).stream()
            .filter(pod -> Pods.nodeName(pod).isEmpty() && !Pods.isFinished(pod))
            .filter(pod ->
                Claims.volumes(pod)
                    .anyMatch(volume -> Claims.name(pod, volume).filter(name::equals).isPresent()))
            .map(pod -> pod.getMetadata().getName())
            .sorted()
            .toList();
    return waiting.isEmpty()
        ? step
        : ClaimBindingStep.pending(
            "WaitForPodScheduled",
            "waiting for %s %s to be scheduled"
                .formatted(waiting.size() == 1 ? "pod" : "pods", String.join(",", waiting)));
  }

  /** Checks with the API server, because the PV cache may lag behind the PVC cache. */
  private boolean existsButNotCached(String volume) {
    return !volume.isEmpty()
        && volumeStore.get(volume).isEmpty()
        && volumes.find(volume).isPresent();
  }

  private void setPhase(PersistentVolumeClaim claim, ClaimBindingStep.SetPhase step) {
    boolean phaseChanged =
        claim.getStatus() == null || !step.phase().equals(claim.getStatus().getPhase());
    if (!step.reason().isEmpty() && (phaseChanged || step.phase().equals("Pending"))) {
      new PendingEvent(step.isWarning(), step.reason(), step.message()).record(events, claim);
    }
    binder.updatePhase(claim, step.phase());
  }

  /** Annotates the PVC so that the external provisioner picks it up. */
  private void provision(PersistentVolumeClaim claim, String provisioner) {
    if (!provisioner.equals(Claims.annotation(claim.getMetadata(), PROVISIONER))) {
      binder.recordWrite(
          claims.update(
              new PersistentVolumeClaimBuilder(claim)
                  .editMetadata()
                  .addToAnnotations(PROVISIONER, provisioner)
                  .addToAnnotations(BETA_PROVISIONER, provisioner)
                  .endMetadata()
                  .build()));
      return;
    }
    events.normal(
        claim,
        "ExternalProvisioning",
        "Waiting for a volume to be created either by the external provisioner '"
            + provisioner
            + "' or manually by the system administrator. If volume creation is delayed, please"
            + " verify that the provisioner is running and correctly registered.");
    binder.updatePhase(claim, "Pending");
  }

  private @Nullable Duration syncVolume(String name) {
    Optional<PersistentVolume> found = volumeStore.get(name);
    if (found.isEmpty()) {
      writtenVersions.forget(name);
      return null;
    }
    PersistentVolume volume = found.get();
    if (writtenVersions.isOutdated(volume)) {
      return null;
    }
    ObjectReference reference = volume.getSpec().getClaimRef();
    if (reference == null || reference.getUid() == null || reference.getUid().isEmpty()) {
      binder.updatePhase(volume, "Available", "");
      return null;
    }
    Optional<PersistentVolumeClaim> claim = claimOf(volume, reference);
    if (claim.isEmpty() && needsRecycling(volume)) {
      return recycle(volume);
    } else if (claim.isEmpty()) {
      release(volume);
    } else if (Claims.volumeName(claim.get()).equals(name)) {
      binder.updatePhase(volume, "Bound", "");
    } else if (!Claims.volumeName(claim.get()).isEmpty()) {
      releaseOrUnbind(volume);
    } else if (!VolumeMatch.sameMode(volume, claim.get())) {
      String message =
          "Cannot bind PersistentVolume \"%s\" to PersistentVolumeClaim \"%s\": incompatible volumeMode"
              .formatted(name, reference.getName());
      events.warning(volume, "VolumeMismatch", message);
      events.warning(claim.get(), "VolumeMismatch", message);
      return RESYNC_PERIOD;
    }
    // Otherwise the PVC is about to be bound, which requeues this PV.
    return null;
  }

  /** Finds the PV's claim, asking the API server before a release as the cache may be stale. */
  private Optional<PersistentVolumeClaim> claimOf(PersistentVolume volume, ObjectReference to) {
    Optional<PersistentVolumeClaim> cached =
        claimStore
            .get(to.getNamespace(), to.getName())
            .filter(claim -> VolumeMatch.isFor(volume, claim));
    return cached.isPresent() || isReleased(volume)
        ? cached
        : claims
            .inNamespace(to.getNamespace())
            .find(to.getName())
            .filter(claim -> VolumeMatch.isFor(volume, claim));
  }

  private static boolean isReleased(PersistentVolume volume) {
    String phase = VolumeMatch.phase(volume);
    return phase.equals("Released") || phase.equals("Failed");
  }

  private void release(PersistentVolume volume) {
    PersistentVolume released =
        isReleased(volume) ? volume : binder.updatePhase(volume, "Released", "");
    String policy = volume.getSpec().getPersistentVolumeReclaimPolicy();
    boolean hasExternalDeleter =
        !Claims.annotation(volume.getMetadata(), PROVISIONED_BY).isEmpty()
            || volume.getSpec().getCsi() != null;
    if (policy == null
        || policy.equals("Retain")
        || hasExternalDeleter
        || needsRecycling(released)) {
      return;
    }
    String problem =
        policy.equals("Recycle")
            ? "Only hostPath and NFS volumes can be recycled: use the reclaim policy Retain or"
                + " Delete"
            : "error getting deleter volume plugin for volume \""
                + volume.getMetadata().getName()
                + "\": no deletable volume plugin matched";
    if (!VolumeMatch.phase(released).equals("Failed")) {
      events.warning(
          volume, policy.equals("Recycle") ? "VolumeFailedRecycle" : "VolumeFailedDelete", problem);
      binder.updatePhase(released, "Failed", problem);
    }
  }

  private static boolean needsRecycling(PersistentVolume volume) {
    return "Recycle".equals(volume.getSpec().getPersistentVolumeReclaimPolicy())
        && VolumeRecycler.supports(volume.getSpec())
        && VolumeMatch.phase(volume).equals("Released");
  }

  private @Nullable Duration recycle(PersistentVolume volume) {
    ObjectReference claim = volume.getSpec().getClaimRef();
    String key = Store.key(claim.getNamespace(), claim.getName());
    if (claimStore.get(key).isEmpty()
        && cluster.pods.store().byIndex(Indexes.CLAIM, key).stream()
            .anyMatch(pod -> !Pods.isFinished(pod) && !Pods.nodeName(pod).isEmpty())) {
      events.normal(volume, "VolumeFailedRecycle", "The volume is still used by a pod");
      return RESYNC_PERIOD;
    }
    // If the cache lags behind, the volume may already hold the data of its next claim.
    if (!volumes
        .find(volume.getMetadata().getName())
        .map(now -> now.getMetadata().getResourceVersion())
        .equals(Optional.of(volume.getMetadata().getResourceVersion()))) {
      return STALE_CACHE_RETRY;
    }
    Optional<Duration> retry = recycler.recycle(volume);
    if (retry.isEmpty()) {
      unbind(volume);
      events.normal(volume, "VolumeRecycled", "Volume recycled");
    }
    return retry.orElse(null);
  }

  /** Handles a PV whose PVC was bound to a different PV. */
  private void releaseOrUnbind(PersistentVolume volume) {
    if (!Claims.annotation(volume.getMetadata(), PROVISIONED_BY).isEmpty()
        && "Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy())) {
      // The PV was provisioned for this PVC only, so its provisioner deletes it.
      release(volume);
    } else {
      unbind(volume);
    }
  }

  /** Makes a PV available again. A {@code claimRef} set by the user is kept, without the UID. */
  private void unbind(PersistentVolume volume) {
    boolean boundByController = !Claims.annotation(volume.getMetadata(), Claims.CHOSEN).isEmpty();
    PersistentVolumeBuilder free = new PersistentVolumeBuilder(volume);
    if (boundByController) {
      free.editMetadata().removeFromAnnotations(Claims.CHOSEN).endMetadata();
      free.editSpec().withClaimRef(null).endSpec();
    } else {
      free.editSpec().editClaimRef().withUid(null).endClaimRef().endSpec();
    }
    binder.updatePhase(binder.recordWrite(volumes.update(free.build())), "Available", "");
  }
}
