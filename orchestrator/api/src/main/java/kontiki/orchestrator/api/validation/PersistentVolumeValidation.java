package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/** Validates PVs. Stateless. */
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

  private static final String INLINE = " in the context of inline volumes";

  /** The rules that a source has in a PV, in addition to those that it has in a pod. */
  private static final Map<String, Consumer<ValidatedObjectView>> RULES =
      Map.of(
          "local", PersistentVolumeValidation::local,
          "csi", PersistentVolumeValidation::driver,
          "glusterfs", PersistentVolumeValidation::glusterfs,
          "azureFile", PersistentVolumeValidation::azureFile,
          "iscsi", source -> source.ifSet("secretRef", secret -> secret.requireNonEmpty("name")),
          "cinder", PersistentVolumeValidation::secretNamespace,
          "storageos", PersistentVolumeValidation::secretNamespace);

  /** The beta node labels that an update may replace in the node affinity. */
  private static final Map<String, String> GA_LABELS =
      Map.of(
          "failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone",
          "failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region",
          "beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type",
          "beta.kubernetes.io/arch", "kubernetes.io/arch",
          "beta.kubernetes.io/os", "kubernetes.io/os");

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
    sources(spec);
    if (spec.child("hostPath").string("path").matches("(/\\.?)+")
        && spec.string("persistentVolumeReclaimPolicy").equals("Recycle")) {
      spec.forbidden(
          "persistentVolumeReclaimPolicy", "may not be 'recycle' for a hostPath mount of '/'");
    }
    spec.checkFormat("storageClassName", Names::dnsSubdomain);
    spec.oneOf("volumeMode", List.of("Block", "Filesystem"));
    attributesClass(spec);
    if (old != null) {
      volumeUpdate(volume, spec, old.objectOrEmpty("spec"));
    }
  }

  /** Validates the PV spec that a VolumeAttachment has for an inline volume of a pod. */
  static void inlineSpec(ValidatedObjectView spec) {
    for (String name : List.of("claimRef", "capacity", "nodeAffinity", "storageClassName")) {
      spec.forbidIfSet(name, "may not be specified" + INLINE);
    }
    if (!spec.has("csi")) {
      spec.required("csi", "has to be specified" + INLINE);
    }
    spec.requireStrings("accessModes", "");
    modes(spec);
    if (!spec.fields().string("persistentVolumeReclaimPolicy", "Retain").equals("Retain")) {
      spec.forbidden("persistentVolumeReclaimPolicy", "may only be Retain" + INLINE);
    }
    sources(spec);
    if (!spec.fields().string("volumeMode", "Filesystem").equals("Filesystem")) {
      spec.forbidden("volumeMode", "may not specify volumeMode other than Filesystem" + INLINE);
    }
    attributesClass(spec);
  }

  private static void sources(ValidatedObjectView spec) {
    List<String> types = SOURCE_TYPES.stream().filter(spec::has).toList();
    if (types.isEmpty()) {
      spec.required("", "must specify a volume type");
    }
    for (String type : types) {
      // Kubernetes accepts a flexVolume after another source.
      if (!type.equals(types.getFirst()) && !type.equals("flexVolume")) {
        spec.forbidden(
            type.equals("cephfs") ? "cephFS" : type, "may not specify more than 1 volume type");
        continue;
      }
      VolumeSourceValidation.check(spec, List.of(type), Map.of());
      RULES.getOrDefault(type, source -> {}).accept(spec.child(type));
      if (type.equals("local") && !spec.has("nodeAffinity")) {
        spec.required("nodeAffinity", "Local volume requires node affinity");
      }
    }
  }

  private static void attributesClass(ValidatedObjectView spec) {
    String name = "volumeAttributesClassName";
    if (spec.has(name)) {
      spec.requireNonEmpty(name, "an empty string is disallowed");
      spec.checkFormat(name, Names::dnsSubdomain);
      if (!spec.has("csi")) {
        spec.required("csi", "has to be specified when using " + name);
      }
    }
  }

  private static void volumeUpdate(
      ValidatedObjectView volume, ValidatedObjectView spec, JsonObject before) {
    JsonObject source = source(spec.fields());
    if (before.at("csi", "controllerExpandSecretRef") == null) {
      // This secret may be added later.
      source.objectOrEmpty("csi").remove("controllerExpandSecretRef");
    }
    if (!source.equals(source(before))) {
      spec.forbidden(
          "persistentvolumesource", "spec.persistentvolumesource is immutable after creation");
    }
    if (!Objects.equals(spec.value("volumeMode"), before.get("volumeMode"))) {
      volume.invalid("volumeMode", spec.value("volumeMode"), ValidatedObjectView.IMMUTABLE);
    }
    // A volume of the default StorageClass can move to another node.
    boolean canMove =
        "node-disk.kontiki.io".equals(before.stringAt("csi", "driver")) && spec.has("nodeAffinity");
    if (before.has("nodeAffinity") && !canMove && !isSameAffinity(spec.fields(), before)) {
      volume.invalid(
          "nodeAffinity",
          spec.value("nodeAffinity"),
          ValidatedObjectView.IMMUTABLE + ", except for updating from beta label to GA");
    }
    if (before.has("volumeAttributesClassName") && !spec.has("volumeAttributesClassName")) {
      spec.forbidden("volumeAttributesClassName", "update from non-nil value to nil is forbidden");
    }
  }

  /** Returns whether the node affinity is unchanged, except for beta labels that became GA. */
  private static boolean isSameAffinity(JsonObject spec, JsonObject before) {
    JsonObject upgraded = before.deepCopy();
    List<JsonObject> oldExpressions = affinityExpressions(upgraded);
    List<JsonObject> expressions = affinityExpressions(spec);
    for (int i = 0; i < Math.min(expressions.size(), oldExpressions.size()); i++) {
      String key = expressions.get(i).string("key", "");
      if (key.equals(GA_LABELS.getOrDefault(oldExpressions.get(i).string("key", ""), ""))) {
        oldExpressions.get(i).put("key", key);
      }
    }
    return Objects.equals(spec.get("nodeAffinity"), upgraded.get("nodeAffinity"));
  }

  private static List<JsonObject> affinityExpressions(JsonObject spec) {
    return spec.objectOrEmpty("nodeAffinity", "required").objects("nodeSelectorTerms").stream()
        .flatMap(term -> term.objects("matchExpressions").stream())
        .toList();
  }

  /** Returns a copy of the volume source fields of a PV spec. */
  private static JsonObject source(JsonObject spec) {
    JsonObject source = new JsonObject();
    for (String kind : SOURCE_TYPES) {
      if (spec.has(kind)) {
        source.put(kind, JsonObject.deepCopyOf(spec.get(kind)));
      }
    }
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
    capacity.forEach((name, amount) -> {
      notNegative(spec, "capacity[" + name + "]", amount);
      positive(spec, "capacity[" + name + "]", amount);
    });
  }

  static void notNegative(ValidatedObjectView part, String at, @Nullable Object amount) {
    if (amount != null && Quantity.ofTree(amount).signum() < 0) {
      part.invalid(at, Quantity.ofTree(amount).units(), "must be a valid resource quantity");
    }
  }

  static void positive(ValidatedObjectView part, String at, @Nullable Object amount) {
    if (amount != null && Quantity.ofTree(amount).signum() <= 0) {
      part.invalid(at, amount, "must be greater than zero");
    }
  }

  static void modes(ValidatedObjectView spec) {
    List<String> modes = spec.strings("accessModes");
    for (String mode : modes) {
      if (!ACCESS_MODES.contains(mode)) {
        spec.unsupported("accessModes", mode, ACCESS_MODES);
      }
    }
    boolean others =
        modes.stream()
            .anyMatch(mode -> ACCESS_MODES.contains(mode) && !mode.equals("ReadWriteOncePod"));
    if (modes.contains("ReadWriteOncePod") && others) {
      spec.forbidden("accessModes", "may not use ReadWriteOncePod with other access modes");
    }
  }

  private static void local(ValidatedObjectView source) {
    if (source.requireNonEmpty("path")) {
      VolumeValidation.noBackstep(source, "path");
    }
  }

  private static void glusterfs(ValidatedObjectView source) {
    if ("".equals(source.value("endpointsNamespace"))) {
      source.invalid(
          "endpointsNamespace",
          "if the endpointnamespace is set, it must be a valid namespace name");
    }
    source.checkFormat("endpointsNamespace", Names::dnsLabel);
  }

  private static void azureFile(ValidatedObjectView source) {
    if (source.has("secretNamespace")) {
      source.requireNonEmpty("secretNamespace");
    }
  }

  private static void secretNamespace(ValidatedObjectView source) {
    source.ifSet("secretRef", secret -> secret.requireNonEmpty("namespace"));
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
}
