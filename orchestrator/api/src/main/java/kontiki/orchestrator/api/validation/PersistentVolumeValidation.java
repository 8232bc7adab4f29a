package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import kontiki.orchestrator.api.internal.JsonFields;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Validates PVs and PVCs. Stateless. */
final class PersistentVolumeValidation {
  private static final List<String> ACCESS_MODES =
      List.of("ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod");

  /** The volume source types, in the order in which Kubernetes checks them. */
  private static final List<String> SOURCE_TYPES =
      List.of(
          "hostPath",
          "gcePersistentDisk",
          "awsElasticBlockStore",
          "glusterfs",
          "flocker",
          "nfs",
          "rbd",
          "quobyte",
          "cephfs",
          "iscsi",
          "cinder",
          "fc",
          "flexVolume",
          "azureFile",
          "vsphereVolume",
          "photonPersistentDisk",
          "portworxVolume",
          "azureDisk",
          "scaleIO",
          "local",
          "storageos",
          "csi");

  private static final Map<String, Consumer<ValidatedObjectView>> RULES =
      Map.of("local", PersistentVolumeValidation::local, "csi", PersistentVolumeValidation::driver);

  private PersistentVolumeValidation() {}

  static void volume(ValidatedObjectView volume, @Nullable JsonObject old) {
    ValidatedObjectView spec = volume.child("spec");
    spec.requireStrings("accessModes", "");
    modes(spec);
    capacity(spec);
    spec.oneOf("persistentVolumeReclaimPolicy", List.of("Delete", "Recycle", "Retain"));
    if (spec.has("nodeAffinity")) {
      ValidatedObjectView affinity = spec.child("nodeAffinity");
      if (affinity.has("required")) {
        SchedulingValidation.nodeSelector(affinity.child("required"));
      } else {
        affinity.required("required", "must specify required node constraints");
      }
    }
    VolumeSourceValidation.check(spec, SOURCE_TYPES, RULES);
    if (spec.has("local") && !spec.has("nodeAffinity")) {
      spec.required("nodeAffinity", "Local volume requires node affinity");
    }
    if (spec.child("hostPath").string("path").equals("/")
        && spec.string("persistentVolumeReclaimPolicy").equals("Recycle")) {
      spec.forbidden(
          "persistentVolumeReclaimPolicy", "may not be 'recycle' for a hostPath mount of '/'");
    }
    spec.checkFormat("storageClassName", Names::dnsSubdomain);
    spec.oneOf("volumeMode", List.of("Block", "Filesystem"));
    if (old != null) {
      volumeUpdate(volume, spec, JsonFields.objectOrEmpty(old, "spec"));
    }
  }

  private static void volumeUpdate(
      ValidatedObjectView volume, ValidatedObjectView spec, JsonObject before) {
    if (!source(spec.fields()).equals(source(before))) {
      spec.forbidden(
          "persistentvolumesource", "spec.persistentvolumesource is immutable after creation");
    }
    if (!Objects.equals(spec.value("volumeMode"), before.get("volumeMode"))) {
      volume.invalid("volumeMode", spec.value("volumeMode"), ValidatedObjectView.IMMUTABLE);
    }
    if (before.has("nodeAffinity")
        && !Objects.equals(spec.value("nodeAffinity"), before.get("nodeAffinity"))) {
      volume.invalid(
          "nodeAffinity",
          spec.value("nodeAffinity"),
          ValidatedObjectView.IMMUTABLE + ", except for updating from beta label to GA");
    }
  }

  /**
   * Returns the volume source fields of a PV spec, without {@code controllerExpandSecretRef}, which
   * may be added later.
   */
  private static JsonObject source(JsonObject spec) {
    JsonObject source = new JsonObject();
    for (String kind : SOURCE_TYPES) {
      if (spec.has(kind)) {
        source.put(kind, JsonObject.deepCopyOf(spec.get(kind)));
      }
    }
    JsonFields.objectOrEmpty(source, "csi").remove("controllerExpandSecretRef");
    return source;
  }

  private static void capacity(ValidatedObjectView spec) {
    JsonObject capacity = spec.child("capacity").fields();
    if (capacity.isEmpty()) {
      spec.required("capacity", "");
    }
    if (!capacity.has("storage") || capacity.size() > 1) {
      spec.unsupported("capacity", spec.value("capacity"), List.of("storage"));
    }
    capacity.forEach((name, amount) -> positive(spec, "capacity[" + name + "]", amount));
  }

  private static void positive(ValidatedObjectView part, String at, @Nullable Object amount) {
    if (amount != null && Quantity.ofTree(amount).signum() <= 0) {
      part.invalid(at, amount, "must be greater than zero");
    }
  }

  private static void modes(ValidatedObjectView spec) {
    List<String> modes = spec.strings("accessModes");
    for (String mode : modes) {
      if (!ACCESS_MODES.contains(mode)) {
        spec.unsupported("accessModes", mode, ACCESS_MODES);
      }
    }
    boolean others = modes.stream().anyMatch(mode -> !mode.equals("ReadWriteOncePod"));
    if (modes.contains("ReadWriteOncePod") && others) {
      spec.forbidden("accessModes", "may not use ReadWriteOncePod with other access modes");
    }
  }

  private static void local(ValidatedObjectView source) {
    if (source.requireNonEmpty("path")) {
      VolumeValidation.noBackstep(source, "path");
    }
  }

  private static void driver(ValidatedObjectView source) {
    VolumeSourceValidation.driver(source, "driver");
    source.requireNonEmpty("volumeHandle");
    for (String name :
        List.of(
            "controllerPublishSecretRef",
            "controllerExpandSecretRef",
            "nodePublishSecretRef",
            "nodeExpandSecretRef")) {
      if (source.has(name)) {
        source.child(name).requireFormat("name", Names::dnsSubdomain);
        source.child(name).requireFormat("namespace", Names::dnsLabel);
      }
    }
  }

  static void claim(ValidatedObjectView claim, @Nullable JsonObject old) {
    claimSpec(claim.child("spec"));
    if (old != null) {
      claimUpdate(claim, old);
    }
  }

  /** Validates the spec of a PVC, or of the PVC template of an ephemeral volume. */
  static void claimSpec(ValidatedObjectView spec) {
    spec.requireStrings("accessModes", "at least 1 access mode is required");
    LabelValidation.selector(spec, "selector");
    modes(spec);
    Object size = spec.child("resources").child("requests").value("storage");
    if (size == null) {
      spec.required("resources[storage]", "");
    } else {
      positive(spec, "resources[storage]", size);
    }
    spec.checkFormat("storageClassName", Names::dnsSubdomain);
    spec.oneOf("volumeMode", List.of("Block", "Filesystem"));
    for (String name : List.of("dataSource", "dataSourceRef")) {
      spec.ifSet(name, PersistentVolumeValidation::dataSource);
    }
    spec.checkFormat("volumeAttributesClassName", Names::dnsSubdomain);
  }

  private static void dataSource(ValidatedObjectView source) {
    source.requireNonEmpty("name");
    source.requireNonEmpty("kind");
    if (source.string("apiGroup").isEmpty()
        && !source.string("kind").equals("PersistentVolumeClaim")) {
      source.invalid(
          "",
          source.string("kind"),
          "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
    }
    source.checkFormat("apiGroup", Names::dnsSubdomain);
  }

  private static void claimUpdate(ValidatedObjectView claim, JsonObject old) {
    JsonObject before = JsonFields.objectOrEmpty(old, "spec").deepCopy();
    JsonObject after = claim.child("spec").fields().deepCopy();
    Object oldSize = before.at("resources", "requests", "storage");
    Object newSize = after.at("resources", "requests", "storage");
    Object mode = after.get("volumeMode");
    Object modeBefore = before.get("volumeMode");
    boolean bound = "Bound".equals(old.stringAt("status", "phase"));
    if (bound) {
      for (JsonObject spec : new JsonObject[] {before, after}) {
        spec.remove("volumeAttributesClassName");
        JsonFields.objectOrEmpty(JsonFields.objectOrEmpty(spec, "resources"), "requests")
            .remove("storage");
      }
    }
    if (before.string("volumeName", "").isEmpty()) {
      before.remove("volumeName");
      after.remove("volumeName");
    }
    if (before.get("storageClassName") == null) {
      after.remove("storageClassName");
    }
    if (!after.equals(before)) {
      claim.forbidden(
          "spec",
          "spec is immutable after creation except resources.requests and"
              + " volumeAttributesClassName for bound claims");
    }
    if (oldSize != null
        && newSize != null
        && Quantity.ofTree(newSize).compareTo(Quantity.ofTree(oldSize)) < 0) {
      Object actual = old.at("status", "capacity", "storage");
      Quantity capacity = actual == null ? Quantity.ZERO : Quantity.ofTree(actual);
      if (Quantity.ofTree(newSize).compareTo(capacity) <= 0) {
        claim.forbidden(
            "spec.resources.requests.storage", "field can not be less than status.capacity");
      }
    }
    if (!Objects.equals(mode, modeBefore)) {
      claim.invalid("volumeMode", mode, ValidatedObjectView.IMMUTABLE);
    }
  }
}
