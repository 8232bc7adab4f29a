package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.util.Optional;
import kontiki.base.text.Units;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.jspecify.annotations.Nullable;

/**
 * Handles PVCs that request more than their current capacity. A node-local directory takes its
 * limit from its PV, so updating the capacity is enough. Other volumes are expanded by their
 * drivers. Level-triggered by PVC key.
 */
public final class VolumeExpansionController extends Controller {
  private final Resource<PersistentVolume> volumes = client.resource(PersistentVolume.class);
  private final Resource<PersistentVolumeClaim> claims =
      client.resource(PersistentVolumeClaim.class);
  private final Store<PersistentVolume> volumeStore = cluster.volumes.store();
  private final Store<PersistentVolumeClaim> claimStore = cluster.volumeClaims.store();
  private final Events events = eventRecorder("volume_expand");

  public VolumeExpansionController(ControllerContext context) {
    super("persistentvolume-expander", context);
    addLoop(context.loop("volume-expand", cluster.volumeClaims, queue, this::reconcile));
    enqueueChanges(cluster.volumeClaims, VolumeExpansionController::needsExpansion);
  }

  /** Returns whether a bound PVC requests more than the capacity in its status. */
  private static boolean needsExpansion(PersistentVolumeClaim claim) {
    var status = claim.getStatus();
    return Claims.isBound(claim)
        && status != null
        && "Bound".equals(status.getPhase())
        && Claims.storage(status.getCapacity()) < Claims.bytes(claim);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<PersistentVolumeClaim> found =
        claimStore.get(key).filter(VolumeExpansionController::needsExpansion);
    Optional<PersistentVolume> volume =
        found.flatMap(claim -> volumeStore.get(Claims.volumeName(claim)));
    if (volume.isEmpty()) {
      return null;
    }
    PersistentVolumeClaim claim = found.get();
    boolean isLargeEnough =
        Claims.storage(volume.get().getSpec().getCapacity()) >= Claims.bytes(claim);
    if (NodeDisk.handle(volume.get()).isPresent()) {
      expand(claim, volume.get(), isLargeEnough);
    } else if (!isLargeEnough) {
      events.normal(
          claim, "ExternalExpanding", "waiting for an external controller to expand this PVC");
    }
    return null;
  }

  private void expand(PersistentVolumeClaim claim, PersistentVolume volume, boolean isLargeEnough) {
    Quantity requested = claim.getSpec().getResources().getRequests().get("storage");
    if (!isLargeEnough) {
      volumes.update(
          new PersistentVolumeBuilder(volume)
              .editSpec()
              .addToCapacity("storage", requested)
              .endSpec()
              .build());
      warnIfDiskIsTooSmall(claim, volume);
    }
    claims.updateStatus(
        new PersistentVolumeClaimBuilder(claim)
            .editStatus()
            .addToCapacity("storage", requested)
            .endStatus()
            .build());
  }

  private void warnIfDiskIsTooSmall(PersistentVolumeClaim claim, PersistentVolume before) {
    long growth = Claims.bytes(claim) - Claims.storage(before.getSpec().getCapacity());
    String node = NodeDisk.node(before);
    cluster
        .nodes
        .store()
        .get(node)
        .flatMap(NodeDisk::freeBytes)
        .filter(free -> free < growth)
        .ifPresent(free ->
            events.warning(
                claim,
                "ExpansionAddsNoSpace",
                "The request has grown by %s, but node %s has only %s left for all of its volumes, and a larger request adds no space. Free some there, or move the volume with 'kontiki ctl move'"
                    .formatted(Units.formatSize(growth), node, Units.formatSize(free))));
  }
}
