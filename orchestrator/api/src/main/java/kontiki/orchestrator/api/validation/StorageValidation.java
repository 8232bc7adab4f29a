package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Validates PVs and PVCs. Stateless. */
final class StorageValidation {
  private static final List<String> MODES =
      List.of("ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod");

  /** The volume source types, in the order in which Kubernetes checks them. */
  private static final List<String> KINDS =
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

  private static final Map<String, Consumer<Part>> RULES =
      Map.of("local", StorageValidation::local, "csi", StorageValidation::driver);

  private StorageValidation() {}

  static void volume(Part volume, @Nullable JsonObject old) {
    Part spec = volume.part("spec");
    if (spec.texts("accessModes").isEmpty()) {
      spec.required("accessModes", "");
    }
    modes(spec);
    capacity(spec);
    spec.oneOf("persistentVolumeReclaimPolicy", List.of("Delete", "Recycle", "Retain"));
    if (spec.has("nodeAffinity")) {
      Part affinity = spec.part("nodeAffinity");
      if (affinity.has("required")) {
        SchedulingValidation.nodeSelector(affinity.part("required"));
      } else {
        affinity.required("required", "must specify required node constraints");
      }
    }
    VolumeSources.check(spec, KINDS, RULES);
    if (spec.has("local") && !spec.has("nodeAffinity")) {
      spec.required("nodeAffinity", "Local volume requires node affinity");
    }
    if (spec.part("hostPath").text("path").equals("/")
        && spec.text("persistentVolumeReclaimPolicy").equals("Recycle")) {
      spec.forbidden(
          "persistentVolumeReclaimPolicy", "may not be 'recycle' for a hostPath mount of '/'");
    }
    spec.formed("storageClassName", Names::dnsSubdomain);
    spec.oneOf("volumeMode", List.of("Block", "Filesystem"));
    if (old != null) {
      volumeUpdate(volume, spec, Validation.part(old, "spec"));
    }
  }

  private static void volumeUpdate(Part volume, Part spec, JsonObject before) {
    if (!source(spec.fields()).equals(source(before))) {
      spec.forbidden(
          "persistentvolumesource", "spec.persistentvolumesource is immutable after creation");
    }
    if (!Objects.equals(spec.value("volumeMode"), before.get("volumeMode"))) {
      volume.invalid("volumeMode", spec.value("volumeMode"), Part.IMMUTABLE);
    }
    if (before.has("nodeAffinity")
        && !Objects.equals(spec.value("nodeAffinity"), before.get("nodeAffinity"))) {
      volume.invalid(
          "nodeAffinity",
          spec.value("nodeAffinity"),
          Part.IMMUTABLE + ", except for updating from beta label to GA");
    }
  }

  /**
   * Returns the volume source fields of a PV spec, without {@code controllerExpandSecretRef}, which
   * may be added later.
   */
  private static JsonObject source(JsonObject spec) {
    JsonObject source = new JsonObject();
    for (String kind : KINDS) {
      if (spec.has(kind)) {
        source.put(kind, JsonObject.deepCopyOf(spec.get(kind)));
      }
    }
    Validation.part(source, "csi").remove("controllerExpandSecretRef");
    return source;
  }

  private static void capacity(Part spec) {
    JsonObject capacity = spec.part("capacity").fields();
    if (capacity.isEmpty()) {
      spec.required("capacity", "");
    }
    if (!capacity.has("storage") || capacity.size() > 1) {
      spec.unsupported("capacity", spec.value("capacity"), List.of("storage"));
    }
    capacity.forEach((name, amount) -> positive(spec, "capacity[" + name + "]", amount));
  }

  private static void positive(Part part, String at, @Nullable Object amount) {
    if (amount != null && Quantity.ofTree(amount).signum() <= 0) {
      part.invalid(at, amount, "must be greater than zero");
    }
  }

  private static void modes(Part spec) {
    List<String> modes = spec.texts("accessModes");
    for (String mode : modes) {
      if (!MODES.contains(mode)) {
        spec.unsupported("accessModes", mode, MODES);
      }
    }
    boolean others = modes.stream().anyMatch(mode -> !mode.equals("ReadWriteOncePod"));
    if (modes.contains("ReadWriteOncePod") && others) {
      spec.forbidden("accessModes", "may not use ReadWriteOncePod with other access modes");
    }
  }

  private static void local(Part source) {
    if (source.present("path")) {
      VolumeValidation.noBackstep(source, "path");
    }
  }

  private static void driver(Part source) {
    VolumeSources.driver(source, "driver");
    source.present("volumeHandle");
    for (String name :
        List.of(
            "controllerPublishSecretRef",
            "controllerExpandSecretRef",
            "nodePublishSecretRef",
            "nodeExpandSecretRef")) {
      if (source.has(name)) {
        source.part(name).presentAndFormed("name", Names::dnsSubdomain);
        source.part(name).presentAndFormed("namespace", Names::dnsLabel);
      }
    }
  }

  static void claim(Part claim, @Nullable JsonObject old) {
    claimSpec(claim.part("spec"));
    if (old != null) {
      claimUpdate(claim, old);
    }
  }

  /** Validates the spec of a PVC, or of the PVC template of an ephemeral volume. */
  static void claimSpec(Part spec) {
    if (spec.texts("accessModes").isEmpty()) {
      spec.required("accessModes", "at least 1 access mode is required");
    }
    LabelRules.selector(spec, "selector");
    modes(spec);
    Object size = spec.part("resources").part("requests").value("storage");
    if (size == null) {
      spec.required("resources[storage]", "");
    } else {
      positive(spec, "resources[storage]", size);
    }
    spec.formed("storageClassName", Names::dnsSubdomain);
    spec.oneOf("volumeMode", List.of("Block", "Filesystem"));
    for (String name : List.of("dataSource", "dataSourceRef")) {
      if (spec.has(name)) {
        dataSource(spec.part(name));
      }
    }
    spec.formed("volumeAttributesClassName", Names::dnsSubdomain);
  }

  private static void dataSource(Part source) {
    source.present("name");
    source.present("kind");
    if (source.text("apiGroup").isEmpty() && !source.text("kind").equals("PersistentVolumeClaim")) {
      source.invalid(
          "",
          source.text("kind"),
          "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
    }
    source.formed("apiGroup", Names::dnsSubdomain);
  }

  private static void claimUpdate(Part claim, JsonObject old) {
    JsonObject before = Validation.part(old, "spec").deepCopy();
    JsonObject after = claim.part("spec").fields().deepCopy();
    Object was = before.at("resources", "requests", "storage");
    Object is = after.at("resources", "requests", "storage");
    Object mode = after.get("volumeMode");
    Object modeBefore = before.get("volumeMode");
    boolean bound = "Bound".equals(old.stringAt("status", "phase"));
    if (bound) {
      for (JsonObject spec : new JsonObject[] {before, after}) {
        spec.remove("volumeAttributesClassName");
        Validation.part(Validation.part(spec, "resources"), "requests").remove("storage");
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
    if (was != null && is != null && Quantity.ofTree(is).compareTo(Quantity.ofTree(was)) < 0) {
      Object actual = old.at("status", "capacity", "storage");
      Quantity least = actual == null ? Quantity.ZERO : Quantity.ofTree(actual);
      if (Quantity.ofTree(is).compareTo(least) <= 0) {
        claim.forbidden(
            "spec.resources.requests.storage", "field can not be less than status.capacity");
      }
    }
    if (!Objects.equals(mode, modeBefore)) {
      claim.invalid("volumeMode", mode, Part.IMMUTABLE);
    }
  }
}
