package kontiki.orchestrator.api.validation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Validates the volumeMounts and volumeDevices of a container. Stateless. */
final class VolumeMountValidation {
  private static final List<String> PROPAGATIONS =
      List.of("Bidirectional", "HostToContainer", "None");

  private VolumeMountValidation() {}

  static void check(ValidatedObjectView container, Map<String, ValidatedObjectView> volumes) {
    List<ValidatedObjectView> mounts = container.children("volumeMounts");
    List<ValidatedObjectView> devices = container.children("volumeDevices");
    if (!mounts.isEmpty()) {
      mounts(container, mounts, pathsByName(devices, "devicePath"), volumes);
    }
    if (!devices.isEmpty()) {
      devices(devices, pathsByName(mounts, "mountPath"), volumes);
    }
  }

  private static Map<String, String> pathsByName(List<ValidatedObjectView> items, String path) {
    Map<String, String> pathsByName = new HashMap<>();
    items.forEach(item -> pathsByName.put(item.string("name"), item.string(path)));
    return pathsByName;
  }

  private static void mounts(
      ValidatedObjectView container,
      List<ValidatedObjectView> mounts,
      Map<String, String> devices,
      Map<String, ValidatedObjectView> volumes) {
    Set<String> paths = new HashSet<>();
    for (ValidatedObjectView mount : mounts) {
      String name = mount.string("name");
      String path = mount.string("mountPath");
      mount.requireNonEmpty("name");
      if (!volumes.containsKey(name)) {
        mount.notFound("name", name);
      }
      mount.requireNonEmpty("mountPath");
      if (!paths.add(path)) {
        mount.invalid("mountPath", path, "must be unique");
      }
      if (devices.containsKey(name)) {
        mount.invalid("name", name, "must not already exist in volumeDevices");
      }
      if (devices.containsValue(path)) {
        mount.invalid("mountPath", path, "must not already exist as a path in volumeDevices");
      }
      subPaths(container, mount);
      propagation(container, mount);
    }
  }

  /** Kubernetes omits the mount's index from these field paths. */
  private static void subPaths(ValidatedObjectView container, ValidatedObjectView mount) {
    String subPath = mount.string("subPath");
    String subPathExpr = mount.string("subPathExpr");
    VolumeValidation.localPath(container, "volumeMounts.subPath", subPath);
    if (!subPathExpr.isEmpty() && !subPath.isEmpty()) {
      mount.invalid("subPathExpr", subPathExpr, "subPathExpr and subPath are mutually exclusive");
    }
    VolumeValidation.localPath(container, "volumeMounts.subPathExpr", subPathExpr);
  }

  private static void propagation(ValidatedObjectView container, ValidatedObjectView mount) {
    String propagation = mount.string("mountPropagation");
    if (mount.has("mountPropagation")) {
      if (!PROPAGATIONS.contains(propagation)) {
        container.unsupported("volumeMounts.mountPropagation", propagation, PROPAGATIONS);
      }
      if (propagation.equals("Bidirectional")
          && !container.child("securityContext").bool("privileged")) {
        container.forbidden(
            "volumeMounts.mountPropagation",
            "Bidirectional mount propagation is available only to privileged containers");
      }
    }
    String field = "volumeMounts.recursiveReadOnly";
    switch (mount.fields().string("recursiveReadOnly", "Disabled")) {
      case "Disabled" -> {
        // No further constraints.
      }
      case "Enabled", "IfPossible" -> {
        if (!mount.bool("readOnly")) {
          container.forbidden(field, "may only be specified when readOnly is true");
        }
        if (!propagation.isEmpty() && !propagation.equals("None")) {
          container.forbidden(
              field, "may only be specified when mountPropagation is None or not specified");
        }
      }
      default ->
          container.unsupported(
              field,
              mount.string("recursiveReadOnly"),
              List.of("Disabled", "Enabled", "IfPossible"));
    }
  }

  private static void devices(
      List<ValidatedObjectView> devices,
      Map<String, String> mounts,
      Map<String, ValidatedObjectView> volumes) {
    Set<String> names = new HashSet<>();
    Set<String> paths = new HashSet<>();
    for (ValidatedObjectView device : devices) {
      String name = device.string("name");
      String path = device.string("devicePath");
      device.requireNonEmpty("name");
      if (!name.isEmpty() && !names.add(name)) {
        device.invalid("name", name, "must be unique");
      }
      ValidatedObjectView volume = volumes.get(name);
      if (volume == null) {
        device.notFound("name", name);
      } else if (!volume.has("persistentVolumeClaim") && !volume.has("ephemeral")) {
        device.invalid(
            "name",
            name,
            "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode");
      }
      device.requireNonEmpty("devicePath");
      if (paths.contains(path)) {
        device.invalid("devicePath", path, "must be unique");
      }
      if (VolumeValidation.hasBackstep(path)) {
        device.invalid("devicePath", path, "can not contain backsteps ('..')");
      } else {
        paths.add(path);
      }
      if (mounts.containsKey(name)) {
        device.invalid("name", name, "must not already exist in volumeMounts");
      }
      if (mounts.containsValue(path)) {
        device.invalid("devicePath", path, "must not already exist as a path in volumeMounts");
      }
    }
  }
}
