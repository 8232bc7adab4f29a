package kontiki.orchestrator.api.table;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Table layouts for PVs, PVCs, StorageClasses, VolumeAttachments and CSI objects. */
final class StorageTables {
  private static final String BETA_CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
  private static final String DEFAULT_CLASS_ANNOTATION =
      "storageclass.kubernetes.io/is-default-class";

  private static final Map<String, String> ACCESS_MODE_ABBREVIATIONS = new LinkedHashMap<>();

  static {
    ACCESS_MODE_ABBREVIATIONS.put("ReadWriteOnce", "RWO");
    ACCESS_MODE_ABBREVIATIONS.put("ReadOnlyMany", "ROX");
    ACCESS_MODE_ABBREVIATIONS.put("ReadWriteMany", "RWX");
    ACCESS_MODE_ABBREVIATIONS.put("ReadWriteOncePod", "RWOP");
  }

  private StorageTables() {}

  static void addTo(Map<String, TableLayout> all) {
    all.put(
        "PersistentVolume",
        TableLayout.of(
            StorageTables::volume,
            "Name",
            "Capacity",
            "Access Modes",
            "Reclaim Policy",
            "Status",
            "Claim",
            "StorageClass",
            "VolumeAttributesClass",
            "Reason",
            "Age",
            "-VolumeMode"));
    all.put(
        "PersistentVolumeClaim",
        TableLayout.of(
            StorageTables::claim,
            "Name",
            "Status",
            "Volume",
            "Capacity",
            "Access Modes",
            "StorageClass",
            "VolumeAttributesClass",
            "Age",
            "-VolumeMode"));
    all.put(
        "StorageClass.storage.k8s.io",
        TableLayout.of(
            StorageTables::storageClass,
            "Name",
            "Provisioner",
            "ReclaimPolicy",
            "VolumeBindingMode",
            "AllowVolumeExpansion",
            "Age"));
    all.put(
        "VolumeAttachment.storage.k8s.io",
        TableLayout.of(
            StorageTables::attachment, "Name", "@Attacher", "PV", "Node", "?Attached", "Age"));
    all.put(
        "CSINode.storage.k8s.io",
        TableLayout.of(StorageTables::csiNode, "Name", "#Drivers", "Age"));
    all.put(
        "CSIDriver.storage.k8s.io",
        TableLayout.of(
            StorageTables::csiDriver,
            "Name",
            "?AttachRequired",
            "?PodInfoOnMount",
            "?StorageCapacity",
            "TokenRequests",
            "?RequiresRepublish",
            "Modes",
            "Age"));
    all.put("CSIStorageCapacity.storage.k8s.io", Tables.CREATED_AT);
    all.put(
        "VolumeAttributesClass.storage.k8s.io",
        TableLayout.of(
            (object, row) -> row.name(object).add(object.string("driverName", "")).age(object),
            "Name",
            "DriverName",
            "Age"));
  }

  private static void volume(JsonObject object, TableLayout.Row row) {
    JsonObject claim = object.objectAt("spec", "claimRef");
    row.name(object)
        .add(TableCells.text(object, "spec", "capacity", "storage"))
        .add(accessModes(object.object("spec")))
        .add(TableCells.text(object, "spec", "persistentVolumeReclaimPolicy"))
        .add(status(object))
        .add(claim == null ? "" : claim.string("namespace", "") + "/" + claim.string("name", ""))
        .add(className(object))
        .add(attributesClass(object))
        .add(TableCells.text(object, "status", "reason"))
        .age(object)
        .add(mode(object));
  }

  private static void claim(JsonObject object, TableLayout.Row row) {
    String volume = TableCells.text(object, "spec", "volumeName");
    row.name(object)
        .add(status(object))
        .add(volume)
        .add(volume.isEmpty() ? "" : TableCells.text(object, "status", "capacity", "storage"))
        .add(volume.isEmpty() ? "" : accessModes(object.object("status")))
        .add(className(object))
        .add(attributesClass(object))
        .age(object)
        .add(mode(object));
  }

  private static String status(JsonObject object) {
    return object.stringAt("metadata", "deletionTimestamp") == null
        ? TableCells.text(object, "status", "phase")
        : "Terminating";
  }

  private static String className(JsonObject object) {
    String betaClass =
        object.objectOrEmpty("metadata", "annotations").string(BETA_CLASS_ANNOTATION, "");
    return betaClass.isEmpty() ? TableCells.text(object, "spec", "storageClassName") : betaClass;
  }

  private static String attributesClass(JsonObject object) {
    String name = TableCells.text(object, "spec", "volumeAttributesClassName");
    return name.isEmpty() ? "<unset>" : name;
  }

  private static String mode(JsonObject object) {
    String mode = TableCells.text(object, "spec", "volumeMode");
    return mode.isEmpty() ? "<unset>" : mode;
  }

  /** Returns the abbreviated access modes in a fixed order, not that of the object. */
  private static String accessModes(@Nullable JsonObject specOrStatus) {
    List<String> modes = specOrStatus == null ? List.of() : specOrStatus.strings("accessModes");
    List<String> abbreviations = new ArrayList<>();
    ACCESS_MODE_ABBREVIATIONS.forEach((mode, abbreviation) -> {
      if (modes.contains(mode)) {
        abbreviations.add(abbreviation);
      }
    });
    return String.join(",", abbreviations);
  }

  private static void storageClass(JsonObject object, TableLayout.Row row) {
    boolean isDefault =
        "true".equals(object.at("metadata", "annotations", DEFAULT_CLASS_ANNOTATION));
    String name = String.valueOf(object.stringAt("metadata", "name"));
    row.add(isDefault ? name + " (default)" : name)
        .add(object.string("provisioner", ""))
        .add(object.string("reclaimPolicy", "Delete"))
        .add(object.string("volumeBindingMode", "Immediate"))
        .add(object.bool("allowVolumeExpansion"))
        .age(object);
  }

  private static void attachment(JsonObject object, TableLayout.Row row) {
    row.name(object)
        .add(TableCells.text(object, "spec", "attacher"))
        .add(TableCells.text(object, "spec", "source", "persistentVolumeName"))
        .add(TableCells.text(object, "spec", "nodeName"))
        .add(Boolean.TRUE.equals(object.at("status", "attached")))
        .age(object);
  }

  private static void csiNode(JsonObject object, TableLayout.Row row) {
    row.name(object).add((long) object.objectOrEmpty("spec").objects("drivers").size()).age(object);
  }

  private static void csiDriver(JsonObject object, TableLayout.Row row) {
    JsonObject driverSpec = object.objectOrEmpty("spec");
    List<String> modes = driverSpec.strings("volumeLifecycleModes");
    List<JsonObject> tokens = driverSpec.objects("tokenRequests");
    row.name(object)
        .add(!Boolean.FALSE.equals(driverSpec.get("attachRequired")))
        .add(driverSpec.bool("podInfoOnMount"))
        .add(driverSpec.bool("storageCapacity"))
        .add(
            tokens.isEmpty()
                ? "<unset>"
                : TableCells.join(tokens, token -> token.string("audience", "")))
        .add(driverSpec.bool("requiresRepublish"))
        .orNone(String.join(",", modes))
        .age(object);
  }
}
