package kontiki.orchestrator.api.defaults;

import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** Sets the defaults of a pod's volumes. */
final class VolumeDefaults {
  /** 0644 in octal. */
  private static final int FILE_MODE = 420;

  private static final Set<String> SOURCES_WITH_MODE =
      Set.of("secret", "configMap", "downwardAPI", "projected");

  private VolumeDefaults() {}

  static void volume(JsonObject volume) {
    boolean hasSource = false;
    for (int i = 0; i < volume.size(); i++) {
      hasSource |= !volume.keyAt(i).equals("name") && volume.valueAt(i) != null;
    }
    if (!hasSource) {
      volume.put("emptyDir", new JsonObject());
      return;
    }
    for (String source : SOURCES_WITH_MODE) {
      FieldDefaulter.setIfNull(volume.object(source), "defaultMode", FILE_MODE);
    }
    downwardItems(volume.object("downwardAPI"));
    projected(volume.object("projected"));
    sharedSources(volume);
    JsonObject image = volume.object("image");
    if (image != null) {
      FieldDefaulter.setIfEmpty(
          image, "pullPolicy", PodDefaults.pullPolicy(image.string("reference", "")));
    }
    JsonObject claim = volume.objectAt("ephemeral", "volumeClaimTemplate");
    if (claim != null) {
      StorageDefaults.claimSpec(claim.ensureObject("spec"));
    }
  }

  private static void downwardItems(@Nullable JsonObject source) {
    if (source != null) {
      source.objects("items").forEach(PodDefaults::fieldRef);
    }
  }

  private static void projected(@Nullable JsonObject projected) {
    if (projected == null) {
      return;
    }
    for (JsonObject source : projected.objects("sources")) {
      downwardItems(source.object("downwardAPI"));
      FieldDefaulter.setIfNull(source.object("serviceAccountToken"), "expirationSeconds", 3600);
    }
  }

  /** Sets the defaults of the volume sources that pod volumes and PVs share. */
  static void sharedSources(JsonObject source) {
    FieldDefaulter.setIfNull(source.object("hostPath"), "type", "");
    FieldDefaulter.setIfEmpty(source.object("iscsi"), "iscsiInterface", "default");
    JsonObject rbd = source.object("rbd");
    FieldDefaulter.setIfEmpty(rbd, "pool", "rbd");
    FieldDefaulter.setIfEmpty(rbd, "user", "admin");
    FieldDefaulter.setIfEmpty(rbd, "keyring", "/etc/ceph/keyring");
    JsonObject azure = source.object("azureDisk");
    FieldDefaulter.setIfNull(azure, "cachingMode", "ReadWrite");
    FieldDefaulter.setIfNull(azure, "kind", "Shared");
    FieldDefaulter.setIfNull(azure, "fsType", "ext4");
    FieldDefaulter.setIfNull(azure, "readOnly", false);
    JsonObject scaleIo = source.object("scaleIO");
    FieldDefaulter.setIfEmpty(scaleIo, "storageMode", "ThinProvisioned");
    FieldDefaulter.setIfEmpty(scaleIo, "fsType", "xfs");
  }
}
