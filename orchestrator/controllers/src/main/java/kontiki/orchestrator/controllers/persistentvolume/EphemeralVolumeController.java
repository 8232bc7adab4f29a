package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimTemplate;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.FailureEvents;
import kontiki.orchestrator.objects.volume.Claims;
import org.jspecify.annotations.Nullable;

/**
 * Creates the PVCs for generic ephemeral volumes. Each PVC is owned by its pod and deleted with it.
 * Level-triggered by pod key.
 */
public final class EphemeralVolumeController extends Controller {
  private final Resource<PersistentVolumeClaim> claims =
      client.resource(PersistentVolumeClaim.class);
  private final Store<PersistentVolumeClaim> claimStore = cluster.volumeClaims.store();
  private final Store<Pod> podStore = cluster.pods.store();
  private final Events events = eventRecorder("ephemeral_volume");

  public EphemeralVolumeController(ControllerContext context) {
    super("ephemeral-volume", context);
    addLoop(cluster.pods, this::reconcile);
    enqueueChanges(cluster.pods, pod -> ephemeral(pod).findAny().isPresent());
    // A new pod may have waited for the PVC of its predecessor to go.
    cluster.volumeClaims.handler(
        ResourceHandler.onDelete(
            claim -> podStore.byIndex(Indexes.CLAIM, Store.key(claim)).forEach(this::enqueue)));
  }

  private static Stream<Volume> ephemeral(Pod pod) {
    return Claims.volumes(pod)
        .filter(volume -> volume.getEphemeral() != null)
        .filter(volume -> volume.getEphemeral().getVolumeClaimTemplate() != null);
  }

  private @Nullable Duration reconcile(String key) {
    podStore
        .get(key)
        .filter(Pods::isActive)
        .ifPresent(pod -> ephemeral(pod).forEach(volume -> ensureClaim(pod, volume)));
    return null;
  }

  private void ensureClaim(Pod pod, Volume volume) {
    String name = Claims.name(pod, volume).orElseThrow();
    String failed = "ephemeral volume " + volume.getName() + ": ";
    Optional<PersistentVolumeClaim> existing =
        claimStore.get(pod.getMetadata().getNamespace(), name);
    if (existing.isPresent()) {
      if (!Owners.isControlledBy(existing.get(), pod)) {
        events.warning(
            pod,
            "FailedBinding",
            failed
                + "PVC %s was not created for pod %s (pod is not owner)"
                    .formatted(Store.key(existing.get()), Store.key(pod)));
      }
      return;
    }
    PersistentVolumeClaimTemplate template = volume.getEphemeral().getVolumeClaimTemplate();
    PersistentVolumeClaimBuilder claim =
        new PersistentVolumeClaimBuilder()
            .withNewMetadata()
            .withName(name)
            .withNamespace(pod.getMetadata().getNamespace())
            .withOwnerReferences(Owners.controller(pod))
            .endMetadata()
            .withSpec(template.getSpec());
    if (template.getMetadata() != null) {
      claim
          .editMetadata()
          .withLabels(template.getMetadata().getLabels())
          .withAnnotations(template.getMetadata().getAnnotations())
          .endMetadata();
    }
    try {
      ApiCalls.createIfAbsent(claims, claim.build());
    } catch (ApiException e) {
      FailureEvents.warn(
          events, pod, "FailedBinding", failed + "create PVC " + name + ": " + e.getMessage(), e);
      throw e;
    }
  }
}
