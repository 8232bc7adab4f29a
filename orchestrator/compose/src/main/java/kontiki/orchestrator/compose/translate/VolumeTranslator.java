package kontiki.orchestrator.compose.translate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.load.ProjectFiles;
import kontiki.orchestrator.objects.volume.NodeDisk;

/** Adds one service's volumes, secrets and configs to its pod. Not thread-safe. */
public final class VolumeTranslator {
  private final ServiceContext service;
  private final Diagnostics diagnostics;
  private final JsonObject pod;
  private final JsonObject container;
  private final Map<JsonObject, String> volumeNames = new HashMap<>();
  private final Map<String, JsonObject> mounts = new TreeMap<>(); // parents before their children
  private final List<JsonObject> mountsToFill = new ArrayList<>();
  private final List<ProjectObject> objects = new ArrayList<>();
  private final List<ProjectObject> external = new ArrayList<>();
  private final List<ProjectObject> pvcTemplates = new ArrayList<>();

  VolumeTranslator(ServiceContext service, JsonObject pod, JsonObject container) {
    this.service = service;
    this.diagnostics = service.diagnostics();
    this.pod = pod;
    this.container = container;
  }

  /** Returns the name of a top-level resource, without the default prefix of the project. */
  public static String objectName(ComposeProject project, String section, String key) {
    ComposeNode resource = project.fullModel().get(section, key);
    boolean hasDefaultName =
        !resource.get("external").isTrue() && resource.get("name").is(project.name() + "_" + key);
    String name = hasDefaultName ? key : resource.get("name").text();
    return ObjectNames.resourceName(name);
  }

  List<ProjectObject> objects() {
    return objects;
  }

  List<ProjectObject> external() {
    return external;
  }

  /** Returns a PVC for each volume of which each replica has its own, with the volume's name. */
  List<ProjectObject> pvcTemplates() {
    return pvcTemplates;
  }

  void translate(BindMountClaims binds) {
    for (ComposeNode mount : service.get("volumes").items()) {
      String target = mount.get("target").text();
      switch (mount.get("type").text()) {
        case "volume" -> addVolume(mount, target);
        case "bind" -> addBindMount(mount, target);
        case "tmpfs" -> addTmpfs(mount);
        default -> diagnostics.refuse(mount.get("type"), "use volume, bind or tmpfs");
      }
    }
    service.get("tmpfs").items().forEach(this::addTmpfs);
    if (service.get("shm_size").isSet()) {
      addMemory(service.get("shm_size"), "/dev/shm", service.get("shm_size").text());
    }
    service
        .get("secrets")
        .items()
        .forEach(secret -> addFile(secret, "secrets", ObjectKind.SECRET, "/run/secrets/"));
    service
        .get("configs")
        .items()
        .forEach(config -> addFile(config, "configs", ObjectKind.CONFIG_MAP, "/"));
    for (String path : AnonymousVolumes.ofImage(service, mounts.keySet())) {
      // The container runtime gives a one-off container these volumes by itself.
      if (!service.isOneOff()) {
        mountsToFill.add(addAnonymous(service.get("image").or(service.get("build")), path));
      }
    }
    for (ProjectObject pvc : binds.pvcs(service)) {
      objects.add(pvc);
      // Only for a mounted volume does the kubelet wait until a restore has finished.
      JsonObject source = JsonObject.of("claimName", pvc.name());
      mount(service.get("volumes"), "/." + pvc.name(), "persistentVolumeClaim", source)
          .put("readOnly", true);
    }
    mounts.values().forEach(mount -> container.ensureList("volumeMounts").add(mount));
    if (!mountsToFill.isEmpty()) {
      CopyContainer.addTo(service, pod, container, mountsToFill);
    }
  }

  /** Adds a volume, unless the pod already has it, and returns its new mount. */
  private JsonObject mount(ComposeNode key, String target, String type, JsonObject source) {
    JsonArray volumes = pod.ensureList("volumes");
    String fresh = "volume-" + volumes.size();
    String name = type.equals("emptyDir") ? fresh : volumeNames.computeIfAbsent(source, _ -> fresh);
    if (name.equals(fresh)) {
      volumes.add(JsonObject.of("name", name, type, source));
    }
    return mountVolume(key, target, name);
  }

  private JsonObject mountVolume(ComposeNode key, String target, String name) {
    JsonObject mount = JsonObject.of("name", name, "mountPath", target);
    ContainerTranslator.copy(key.get("read_only"), mount, "readOnly");
    if (!target.startsWith("/") || mounts.put(target, mount) != null) {
      throw key.error("the target must be an absolute path that no other mount has");
    }
    return mount;
  }

  private void addVolume(ComposeNode key, String target) {
    JsonObject mount;
    if (key.get("source").isSet()) {
      mount = mount(key, target, "persistentVolumeClaim", JsonObject.of("claimName", addPvc(key)));
    } else {
      mount = addAnonymous(key, target);
    }
    ContainerTranslator.copy(key.get("volume", "subpath"), mount, "subPath");
    if (!key.get("volume", "nocopy").isTrue() && !mount.has("subPath")) {
      mountsToFill.add(mount);
    }
  }

  private JsonObject addAnonymous(ComposeNode key, String target) {
    if (AnonymousVolumes.arePersistent(service)) {
      return addReplicaPvcs(key, target);
    }
    if (!service.isOneOff()) {
      diagnostics.warn(
          key,
          "as in Swarm, the anonymous volume %s is deleted with each pod of a service that is global or has a rolling update; mount a named volume there to keep its data"
              .formatted(target));
    }
    return mount(key, target, "emptyDir", new JsonObject());
  }

  /** With several replicas, the workload's controller adds each pod's index to the PVC's name. */
  private JsonObject addReplicaPvcs(ComposeNode key, String target) {
    String volume = AnonymousVolumes.volumeName(service, target);
    String prefix = volume + "-" + service.name();
    for (long index = 0; index < Math.max(1, service.replicas()); index++) {
      objects.add(AnonymousVolumes.pvc(service, target, prefix + "-" + index));
    }
    boolean several = service.replicas() > 1;
    if (several) {
      pvcTemplates.add(AnonymousVolumes.pvc(service, target, volume));
    }
    JsonObject source = JsonObject.of("claimName", several ? prefix : prefix + "-0");
    pod.ensureList("volumes").add(JsonObject.of("name", volume, "persistentVolumeClaim", source));
    return mountVolume(key, target, volume);
  }

  /** A PVC outlasts its services, so it does not get their label. */
  static ProjectObject newPvc(ServiceContext service, String name, String size) {
    JsonObject spec = JsonObject.of("accessModes", List.of("ReadWriteOnce"));
    spec.ensureObject("resources").ensureObject("requests").put("storage", size);
    ProjectObject pvc = service.newObject(ObjectKind.PVC, name, "spec", spec);
    pvc.json().ensureObject("metadata").ensureObject("labels").remove(ObjectNames.SERVICE_LABEL);
    // Docker's volumes have no size, so the request says nothing about the space that they need.
    pvc.json()
        .ensureObject("metadata")
        .ensureObject("annotations")
        .put(NodeDisk.OVERCOMMIT, "true");
    return pvc;
  }

  private String addPvc(ComposeNode mount) {
    String key = mount.get("source").text();
    ComposeNode volume = service.project().model().get("volumes", key);
    if (!volume.get("driver").text("local").equals("local")) {
      diagnostics.refuse(
          volume.get("driver"), "create a PVC for this storage, and mark the volume as external");
    }
    ProjectObject pvc =
        newPvc(
            service, objectName(service.project(), "volumes", key), service.options().volumeSize());
    service.annotate(pvc.json(), volume.get("labels"));
    if (volume.get("external").isTrue()) {
      external.add(pvc);
      return pvc.name();
    }
    objects.add(pvc);
    if (service.workloadKind() == ObjectKind.DAEMON_SET) {
      diagnostics.refuse(
          mount, "a global service cannot have a separate PVC on each node; use a bind mount");
    } else if (service.replicas() > 1) {
      diagnostics.warn(mount, "all replicas share this volume, so they must run on one node");
    }
    return pvc.name();
  }

  private void addBindMount(ComposeNode key, String target) {
    Path source = Path.of(key.get("source").text()).normalize();
    ProjectTranslator.BindMounts mode = service.options().bindMounts();
    if (BindMountClaims.isCopied(service.project(), service.get(), mode, source)) {
      addCopy(key, target);
      return;
    }
    String nodePath = ProjectFiles.withSlashes(source);
    if (!nodePath.matches("(?s)/(?!/).*")) {
      throw key.error(
          "a node cannot mount the Windows path "
              + source
              + "; keep the files in the project directory, and use --bind-mounts copy");
    }
    JsonObject hostPath = JsonObject.of("path", nodePath);
    if (source.endsWith("docker.sock")) {
      diagnostics.warn(key, "this needs Docker on the node, and Docker's API does not show pods");
      hostPath.put("type", "Socket");
    } else if (mode != ProjectTranslator.BindMounts.LOCAL) {
      diagnostics.warn(key, nodePath + " must exist on the node that runs the pod");
    } else if (Files.notExists(source)) {
      if (!key.get("bind").isSet() || key.get("bind", "create_host_path").isFalse()) {
        String other = key.get("volume").isSet() ? "" : ", or set bind.create_host_path";
        throw key.error(source + " does not exist; create it" + other);
      }
      // The container runtime creates the directory. A hostPath type would change the pod template
      // once it exists.
      diagnostics.warn(key, source + " does not exist, and is created as an empty directory");
    }
    JsonObject mount = mount(key, target, "hostPath", hostPath);
    if (key.get("volume", "nocopy").isFalse()) {
      mountsToFill.add(mount);
    }
    ComposeNode propagation = key.get("bind", "propagation");
    if (propagation.text().endsWith("slave")) {
      mount.put("mountPropagation", "HostToContainer");
    } else if (propagation.text().endsWith("shared")) {
      mount.put("mountPropagation", "Bidirectional");
      if (!service.get("privileged").isTrue()) {
        diagnostics.refuse(propagation, "shared propagation needs privileged: true");
      }
    }
  }

  /** Uses a Secret, because a project directory often contains keys and passwords. */
  private void addCopy(ComposeNode key, String target) {
    CopiedFiles files = CopiedFiles.read(key, service.project().directory());
    diagnostics.warn(
        key, "the pod gets a read-only copy of these files; run 'up' again after you change them");
    if (service.get("volumes").items().stream()
        .anyMatch(other -> other.get("target").text().startsWith(target + "/"))) {
      diagnostics.refuse(
          key, "a copied directory cannot contain another mount; put the files in the image");
    }
    String name = addContent("files", files.data()).name();
    JsonObject mount =
        mount(key, target, "secret", JsonObject.of("secretName", name, "items", files.items()))
            .put("readOnly", true);
    if (!files.isDirectory()) {
      mount.put("subPath", CopiedFiles.KEY);
    }
  }

  private void addTmpfs(ComposeNode key) {
    TmpfsOptions tmpfs = TmpfsOptions.of(key);
    JsonObject mount = addMemory(key, tmpfs.target(), tmpfs.size());
    if (tmpfs.options().contains("ro")) {
      mount.put("readOnly", true);
    }
  }

  private JsonObject addMemory(ComposeNode key, String target, String size) {
    JsonObject emptyDir = JsonObject.of("medium", "Memory");
    return mount(
        key, target, "emptyDir", size.isEmpty() ? emptyDir : emptyDir.put("sizeLimit", size));
  }

  private void addFile(ComposeNode reference, String section, ObjectKind kind, String directory) {
    String key = reference.get("source").text();
    ComposeNode resource = service.project().model().get(section, key);
    String name = objectName(service.project(), section, key);
    // A config often contains passwords too, so only an external one is a ConfigMap.
    boolean secret = kind == ObjectKind.SECRET || !resource.get("external").isTrue();
    ProjectObject object;
    if (resource.get("external").isTrue()) {
      object = service.newObject(kind, name, "data", new JsonObject());
      external.add(object);
    } else {
      String encoded = Base64.getEncoder().encodeToString(content(resource));
      object = addContent(name, JsonObject.of(CopiedFiles.KEY, encoded));
      service.annotate(object.json(), resource.get("labels"));
    }
    JsonObject item =
        JsonObject.of(
            "key",
            CopiedFiles.KEY,
            "path",
            CopiedFiles.KEY,
            "mode",
            Integer.parseInt(reference.get("mode").text("0444"), 8));
    JsonObject source =
        JsonObject.of(secret ? "secretName" : "name", object.name(), "items", List.of(item));
    String target = reference.get("target").text(key);
    mount(
            reference,
            target.startsWith("/") ? target : directory + target,
            secret ? "secret" : "configMap",
            source)
        .put("subPath", CopiedFiles.KEY)
        .put("readOnly", true);
  }

  private byte[] content(ComposeNode resource) {
    if (Stream.of("file", "environment", "content").filter(key -> resource.get(key).isSet()).count()
        != 1) {
      throw resource.error("expected exactly one of file, environment, content and external");
    }
    if (resource.get("file").isSet()) {
      return ProjectFiles.read(Path.of(resource.get("file").text()), resource.get("file"));
    }
    ComposeNode variable = resource.get("environment");
    String text =
        variable.isSet()
            ? service.project().variables().get(variable.text())
            : resource.get("content").text();
    if (text == null) {
      throw variable.error("the variable is not set; export it, or add it to .env");
    }
    return text.getBytes(UTF_8);
  }

  private ProjectObject addContent(String name, JsonObject data) {
    ProjectObject object = ServiceSecrets.create(service, name, data, objects);
    objects.add(object);
    return object;
  }
}
