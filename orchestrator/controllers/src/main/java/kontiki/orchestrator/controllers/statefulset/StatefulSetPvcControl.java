package kontiki.orchestrator.controllers.statefulset;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.FailureEvents;
import kontiki.orchestrator.controllers.pod.ControllerPodEventMessages;

/** Creates the PVCs of a StatefulSet's pods and maintains their owner references. Thread-safe. */
final class StatefulSetPvcControl {
  private final Resource<PersistentVolumeClaim> claims;
  private final Store<PersistentVolumeClaim> store;
  private final Events events;

  StatefulSetPvcControl(
      Resource<PersistentVolumeClaim> claims, Store<PersistentVolumeClaim> store, Events events) {
    this.claims = claims;
    this.store = store;
    this.events = events;
  }

  /**
   * Creates the missing PVCs of an ordinal.
   *
   * @return whether a pod can use all of them; false while one is about to be deleted
   */
  boolean ensureClaims(StatefulSet set, int ordinal, boolean podExists) {
    String pod = StatefulSetPods.name(set, ordinal);
    boolean usable = true;
    for (PersistentVolumeClaim wanted : StatefulSetPvcs.of(set, ordinal)) {
      Optional<PersistentVolumeClaim> existing = store.get(Store.key(wanted));
      if (existing.isEmpty()) {
        create(set, pod, wanted);
      }
      if (!podExists && existing.filter(PersistentVolumeClaim::isMarkedForDeletion).isPresent()) {
        String error = "pvc " + wanted.getMetadata().getName() + " is being deleted";
        events.warning(
            set,
            "FailedCreate",
            new StatefulSetEventMessages()
                .failed(ControllerPodEventMessages.Action.CREATE, set, pod, error));
      }
      usable &= existing.filter(claim -> StatefulSetPvcs.isPendingDeletion(claim, pod)).isEmpty();
    }
    return usable;
  }

  private void create(StatefulSet set, String pod, PersistentVolumeClaim claim) {
    String what = "Create Claim " + claim.getMetadata().getName();
    String where = "Pod " + pod + " in StatefulSet " + set.getMetadata().getName();
    try {
      claims.create(claim);
      events.normal(set, "SuccessfulCreate", what + " " + where + " success");
    } catch (ApiException e) {
      if (e.isAlreadyExists()) {
        return;
      }
      FailureEvents.warn(
          events,
          set,
          "FailedCreate",
          what + " for " + where + " failed error: " + e.getMessage(),
          e);
      throw e;
    }
  }

  /** Sets the owner references of a pod's PVCs according to the retention policy. */
  void syncOwners(StatefulSet set, Pod pod) {
    int ordinal = StatefulSetPods.ordinal(set, pod).orElseThrow();
    boolean wanted = StatefulSetPods.isInOrdinalRange(set, ordinal);
    List<String> changed = new ArrayList<>();
    for (PersistentVolumeClaim template : set.getSpec().getVolumeClaimTemplates()) {
      String name = StatefulSetPvcs.name(set, template, ordinal);
      Resource<PersistentVolumeClaim> existing =
          claims.inNamespace(set.getMetadata().getNamespace());
      store
          .get(set.getMetadata().getNamespace(), name)
          // The pod is about to be deleted, so this is the last chance to make it the PVC's owner.
          .or(() -> wanted ? Optional.empty() : existing.find(name))
          .ifPresent(claim -> {
            if (StatefulSetPvcs.hasOtherController(set, pod, claim)) {
              events.warning(
                  set,
                  "ConflictingController",
                  "PersistentVolumeClaim %s has a conflicting OwnerReference that acts as a managing controller, the retention policy is ignored for this claim"
                      .formatted(name));
            }
            StatefulSetPvcs.desiredOwners(set, pod, wanted, claim)
                .ifPresent(owners -> {
                  setOwners(claim, owners);
                  changed.add(name);
                });
          });
    }
    if (wanted && !changed.isEmpty()) {
      events.normal(
          set,
          "SuccessfulUpdate",
          new StatefulSetEventMessages()
              .succeeded(
                  ControllerPodEventMessages.Action.UPDATE, set, pod.getMetadata().getName()));
    }
  }

  private void setOwners(PersistentVolumeClaim claim, List<OwnerReference> owners) {
    claims.update(
        new PersistentVolumeClaimBuilder(claim)
            .editMetadata()
            .withOwnerReferences(owners)
            .endMetadata()
            .build());
  }
}
