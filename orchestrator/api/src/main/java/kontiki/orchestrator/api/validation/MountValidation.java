package kontiki.orchestrator.api.validation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Validates the volumeMounts and volumeDevices of a container. Stateless. */
final class MountValidation {
  private static final List<String> PROPAGATIONS =
      List.of("Bidirectional", "HostToContainer", "None");

  private MountValidation() {}

  static void check(Part container, Map<String, Part> volumes) {
    List<Part> mounts = container.parts("volumeMounts");
    List<Part> devices = container.parts("volumeDevices");
    if (!mounts.isEmpty()) {
      mounts(container, mounts, places(devices, "devicePath"), volumes);
    }
    if (!devices.isEmpty()) {
      devices(devices, places(mounts, "mountPath"), volumes);
    }
  }

  private static Map<String, String> places(List<Part> items, String path) {
    Map<String, String> places = new HashMap<>();
    items.forEach(item -> places.put(item.text("name"), item.text(path)));
    return places;
  }

  private static void mounts(
      Part container, List<Part> mounts, Map<String, String> devices, Map<String, Part> volumes) {
    Set<String> paths = new HashSet<>();
    for (Part mount : mounts) {
      String name = mount.text("name");
      String path = mount.text("mountPath");
      mount.present("name");
      if (!volumes.containsKey(name)) {
        mount.notFound("name", name);
      }
      mount.present("mountPath");
      if (!paths.add(path)) {
        mount.invalid("mountPath", path, "must be unique");
      }
      if (devices.containsKey(name)) {
        mount.invalid("name", name, "must not already exist in volumeDevices");
      }
      if (devices.containsValue(path)) {
        mount.invalid("mountPath", path, "must not already exist as a path in volumeDevices");
      }
      below(container, mount);
      propagation(container, mount);
    }
  }

  /** Kubernetes omits the mount's index from these field paths. */
  private static void below(Part container, Part mount) {
    String fixed = mount.text("subPath");
    String expanded = mount.text("subPathExpr");
    VolumeValidation.localPath(container, "volumeMounts.subPath", fixed);
    if (!expanded.isEmpty() && !fixed.isEmpty()) {
      mount.invalid("subPathExpr", expanded, "subPathExpr and subPath are mutually exclusive");
    }
    VolumeValidation.localPath(container, "volumeMounts.subPathExpr", expanded);
  }

  private static void propagation(Part container, Part mount) {
    String propagation = mount.text("mountPropagation");
    if (mount.has("mountPropagation")) {
      if (!PROPAGATIONS.contains(propagation)) {
        container.unsupported("volumeMounts.mountPropagation", propagation, PROPAGATIONS);
      }
      if (propagation.equals("Bidirectional")
          && !container.part("securityContext").flag("privileged")) {
        container.forbidden(
            "volumeMounts.mountPropagation",
            "Bidirectional mount propagation is available only to privileged containers");
      }
    }
    String field = "volumeMounts.recursiveReadOnly";
    switch (mount.text("recursiveReadOnly")) {
      case "", "Disabled" -> {
        // No further constraints.
      }
      case "Enabled", "IfPossible" -> {
        if (!mount.flag("readOnly")) {
          container.forbidden(field, "may only be specified when readOnly is true");
        }
        if (!propagation.isEmpty() && !propagation.equals("None")) {
          container.forbidden(
              field, "may only be specified when mountPropagation is None or not specified");
        }
      }
      default ->
          container.unsupported(
              field, mount.text("recursiveReadOnly"), List.of("Disabled", "Enabled", "IfPossible"));
    }
  }

  private static void devices(
      List<Part> devices, Map<String, String> mounts, Map<String, Part> volumes) {
    Set<String> names = new HashSet<>();
    Set<String> paths = new HashSet<>();
    for (Part device : devices) {
      String name = device.text("name");
      String path = device.text("devicePath");
      device.present("name");
      if (!name.isEmpty() && !names.add(name)) {
        device.invalid("name", name, "must be unique");
      }
      Part volume = volumes.get(name);
      if (volume == null) {
        device.notFound("name", name);
      } else if (!volume.has("persistentVolumeClaim") && !volume.has("ephemeral")) {
        device.invalid(
            "name",
            name,
            "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode");
      }
      device.present("devicePath");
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
