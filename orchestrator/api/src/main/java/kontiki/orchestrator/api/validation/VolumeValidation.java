package kontiki.orchestrator.api.validation;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;

/** Validates the volumes of a pod. Stateless. */
final class VolumeValidation {
  private static final long MODE_MAX = 0777;

  /** The volume source types, in the order in which Kubernetes checks them. */
  private static final List<String> KINDS =
      List.of(
          "emptyDir",
          "hostPath",
          "gitRepo",
          "gcePersistentDisk",
          "awsElasticBlockStore",
          "secret",
          "nfs",
          "iscsi",
          "glusterfs",
          "flocker",
          "persistentVolumeClaim",
          "rbd",
          "cinder",
          "cephfs",
          "quobyte",
          "downwardAPI",
          "fc",
          "flexVolume",
          "configMap",
          "azureFile",
          "vsphereVolume",
          "photonPersistentDisk",
          "portworxVolume",
          "azureDisk",
          "storageos",
          "projected",
          "scaleIO",
          "csi",
          "ephemeral",
          "image");

  private static final Map<String, Consumer<Part>> RULES =
      Map.ofEntries(
          Map.entry("emptyDir", VolumeValidation::emptyDir),
          Map.entry("gitRepo", VolumeValidation::repository),
          Map.entry("secret", source -> files(source, "secretName")),
          Map.entry("configMap", source -> files(source, "name")),
          Map.entry("persistentVolumeClaim", VolumeSources.needs("claimName")),
          Map.entry("downwardAPI", VolumeValidation::fields),
          Map.entry("projected", ProjectionValidation::check),
          Map.entry("csi", VolumeValidation::driver),
          Map.entry("ephemeral", VolumeValidation::ephemeral),
          Map.entry("image", VolumeValidation::image));

  private VolumeValidation() {}

  /**
   * Validates the volumes and returns the valid ones by name.
   *
   * @param podName empty for a pod template
   */
  static Map<String, Part> check(Part spec, String podName) {
    List<Part> volumes = spec.parts("volumes");
    if (volumes.isEmpty()) {
      return Map.of();
    }
    Map<String, Part> sound = new HashMap<>();
    Set<String> claims = new HashSet<>();
    for (Part volume : volumes) {
      if (!podName.isEmpty() && volume.has("ephemeral")) {
        claims.add(podName + "-" + volume.text("name"));
      }
    }
    for (Part volume : volumes) {
      int before = volume.errors().size();
      VolumeSources.check(volume, KINDS, RULES);
      String name = volume.text("name");
      volume.presentAndFormed("name", Names::dnsLabel);
      if (sound.containsKey(name)) {
        volume.duplicate("name", name);
      }
      if (volume.errors().size() == before) {
        sound.put(name, volume);
      }
      String claim = volume.part("persistentVolumeClaim").text("claimName");
      if (claims.contains(claim)) {
        volume.invalid(
            "persistentVolumeClaim.claimName",
            claim,
            "must not reference a PVC that gets created for an ephemeral volume");
      }
    }
    return sound;
  }

  private static void emptyDir(Part source) {
    String limit = source.text("sizeLimit");
    if (!limit.isEmpty() && Quantity.parse(limit).signum() < 0) {
      source.forbidden("sizeLimit", "SizeLimit field must be a valid resource quantity");
    }
  }

  private static void repository(Part source) {
    source.present("repository");
    localPath(source, "directory", source.text("directory"));
  }

  private static void files(Part source, String name) {
    source.present(name);
    mode(source, "defaultMode");
    source.parts("items").forEach(VolumeValidation::item);
  }

  /** Validates a mapping from a ConfigMap or Secret key to a file. */
  static void item(Part item) {
    item.present("key");
    item.present("path");
    ownPath(item, "path", item.text("path"));
    mode(item, "mode");
  }

  private static void fields(Part source) {
    mode(source, "defaultMode");
    source.parts("items").forEach(item -> fieldFile(source, item));
  }

  /**
   * Validates a downward API file. Kubernetes reports its errors at the path of the source, not of
   * the item.
   */
  static void fieldFile(Part source, Part item) {
    Part file = source.with(item.fields());
    file.present("path");
    ownPath(file, "path", file.text("path"));
    if (file.has("fieldRef")) {
      EnvironmentValidation.field(file.part("fieldRef"), EnvironmentValidation.FILE_FIELDS);
      if (file.has("resourceFieldRef")) {
        file.invalid(
            "", "resource", "fieldRef and resourceFieldRef can not be specified simultaneously");
      }
    } else if (file.has("resourceFieldRef")) {
      EnvironmentValidation.resource(file.part("resourceFieldRef"), true);
    } else {
      file.required("", "one of fieldRef and resourceFieldRef is required");
    }
    mode(file, "mode");
  }

  private static void driver(Part source) {
    VolumeSources.driver(source, "driver");
    if (source.has("nodePublishSecretRef")) {
      source.part("nodePublishSecretRef").presentAndFormed("name", Names::dnsSubdomain);
    }
  }

  private static void ephemeral(Part source) {
    if (source.has("volumeClaimTemplate")) {
      StorageValidation.claimSpec(source.part("volumeClaimTemplate").part("spec"));
    } else {
      source.required("volumeClaimTemplate", "");
    }
  }

  private static void image(Part source) {
    source.chosen("pullPolicy", List.of("Always", "IfNotPresent", "Never"));
  }

  static void mode(Part part, String name) {
    Long mode = part.number(name);
    if (mode != null && (mode < 0 || mode > MODE_MAX)) {
      part.invalid(name, mode, "must be a number between 0 and 0777 (octal), both inclusive");
    }
  }

  /** Checks that a path is relative and has no ".." element. */
  static void localPath(Part part, String name, String path) {
    if (path.startsWith("/")) {
      part.invalid(name, path, "must be a relative path");
    }
    if (hasBackstep(path)) {
      part.invalid(name, path, "must not contain '..'");
    }
  }

  /**
   * Validates a local path and rejects the ".." prefix, which is reserved for the kubelet's own
   * files.
   */
  static void ownPath(Part part, String name, String path) {
    localPath(part, name, path);
    if (path.startsWith("..") && !path.startsWith("../")) {
      part.invalid(name, path, "must not start with '..'");
    }
  }

  static void noBackstep(Part part, String name) {
    if (hasBackstep(part.text(name))) {
      part.invalid(name, part.text(name), "must not contain '..'");
    }
  }

  static boolean hasBackstep(String path) {
    return path.contains("..") && Arrays.asList(path.split("/", -1)).contains("..");
  }
}
