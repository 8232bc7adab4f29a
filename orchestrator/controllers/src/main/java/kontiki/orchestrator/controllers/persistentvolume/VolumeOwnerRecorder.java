package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import kontiki.orchestrator.objects.volume.VolumeOwner;

/**
 * Records on a node-local PV which PVC and namespace own it. This must happen while the PVC exists:
 * when the volume is deleted, the namespace may be gone or recreated. Tenants cannot write PVs, so
 * the record can be trusted. Thread-safe.
 */
record VolumeOwnerRecorder(
    ApiClient client, Store<PersistentVolumeClaim> claims, Store<ResourceQuota> quotas) {
  /** The limit for the JSON of the labels, and for that of the annotations. */
  private static final int MAX_METADATA_BYTES = 1024;

  /** The annotations that describe a PVC's binding, or repeat its manifest. */
  private static final Pattern NOT_RECORDED =
      Pattern.compile("(pv|volume|volume\\.beta|kubectl)\\.kubernetes\\.io/.*");

  /** Updates the PV if its record is missing or outdated, and returns whether it did. */
  boolean record(PersistentVolume volume) {
    var reference = volume.getSpec().getClaimRef();
    if (reference == null || reference.getUid() == null) {
      return false;
    }
    Optional<PersistentVolumeClaim> claim =
        claims
            .get(reference.getNamespace(), reference.getName())
            .filter(each -> reference.getUid().equals(each.getMetadata().getUid()))
            .filter(each -> !isEphemeral(each) || !NodeDiskStep.restoreSource(volume).isEmpty());
    if (claim.isEmpty()) {
      return false;
    }
    Optional<String> json =
        VolumeOwner.recordedOn(volume)
            .map(VolumeOwner::namespaceUid)
            .or(() -> namespaceUid(claim.get().getMetadata()))
            .map(
                uid -> Json.writeText(new VolumeOwner(uid, describe(claim.get(), volume)).toJson()))
            .filter(text -> !text.equals(Claims.annotation(volume.getMetadata(), NodeDisk.OWNER)));
    if (json.isPresent()) {
      var changed = new PersistentVolumeBuilder(volume).editMetadata();
      client
          .resource(PersistentVolume.class)
          .update(changed.addToAnnotations(NodeDisk.OWNER, json.get()).endMetadata().build());
    }
    return json.isPresent();
  }

  /** The scratch volumes of pods would push out the deleted volumes that users want back. */
  private static boolean isEphemeral(PersistentVolumeClaim claim) {
    return claim.getMetadata().getOwnerReferences().stream()
        .anyMatch(owner ->
            "Pod".equals(owner.getKind())
                && claim.getMetadata().getName().startsWith(owner.getName() + "-"));
  }

  /**
   * Gets the namespace and then the PVC, bypassing the caches. A namespace outlives its PVCs, so if
   * the PVC still exists, the namespace was not an earlier or later one with the same name.
   */
  private Optional<String> namespaceUid(ObjectMeta claim) {
    return client
        .resource(Namespace.class)
        .find(claim.getNamespace())
        .map(namespace -> namespace.getMetadata().getUid())
        .filter(_ ->
            client
                .resource(PersistentVolumeClaim.class)
                .inNamespace(claim.getNamespace())
                .find(claim.getName())
                .filter(now -> claim.getUid().equals(now.getMetadata().getUid()))
                .isPresent());
  }

  private static JsonObject describe(PersistentVolumeClaim claim, PersistentVolume volume) {
    ObjectMeta metadata = claim.getMetadata();
    Map<String, String> annotations = new TreeMap<>(metadata.getAnnotations());
    annotations.keySet().removeIf(NOT_RECORDED.asMatchPredicate());
    JsonArray accessModes = new JsonArray();
    accessModes.addAll(claim.getSpec().getAccessModes());
    String size = String.valueOf(volume.getSpec().getCapacity().get("storage"));
    return JsonObject.of(
        "metadata",
        JsonObject.of("name", metadata.getName(), "namespace", metadata.getNamespace())
            .put("uid", metadata.getUid())
            .put("labels", emptyIfTooLarge(metadata.getLabels()))
            .put("annotations", emptyIfTooLarge(annotations)),
        "spec",
        JsonObject.of("accessModes", accessModes)
            .put("storageClassName", VolumeMatch.storageClass(volume))
            .put("resources", JsonObject.of("requests", JsonObject.of("storage", size))));
  }

  private static JsonObject emptyIfTooLarge(Map<String, String> values) {
    JsonObject json = new JsonObject();
    new TreeMap<>(values).forEach(json::put);
    return Json.write(json).length <= MAX_METADATA_BYTES ? json : new JsonObject();
  }

  /**
   * Returns the body of a request to the PV's node: the owner, and the smallest storage quota that
   * applies to it. It is empty if no owner is recorded.
   */
  Object requestBody(PersistentVolume volume) {
    JsonObject body =
        VolumeOwner.recordedOn(volume)
            .map(owner -> owner.toJson().put("quotaBytes", quotaBytes(volume)))
            .orElseGet(JsonObject::new);
    return kontiki.orchestrator.client.Json.tree(Json.write(body));
  }

  private long quotaBytes(PersistentVolume volume) {
    String ofClass =
        VolumeMatch.storageClass(volume) + ".storageclass.storage.k8s.io/requests.storage";
    return quotas.inNamespace(volume.getSpec().getClaimRef().getNamespace()).stream()
        .map(ResourceQuota::getSpec)
        .filter(Objects::nonNull)
        .flatMap(spec -> Stream.of("requests.storage", ofClass).map(spec.getHard()::get))
        .filter(Objects::nonNull)
        .mapToLong(limit -> Quantity.parse(limit.toString()).units())
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
