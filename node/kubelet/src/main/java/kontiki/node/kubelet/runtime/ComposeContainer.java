package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecurityContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import kontiki.node.cri.pb.Device;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.objects.ComposeMetadata;
import kontiki.orchestrator.objects.ContainerLimits;

/**
 * The settings of a container that Kubernetes has no field for, and that {@code kontiki compose}
 * puts in annotations. Admission does not check annotations, so a setting that gives the container
 * more access also needs a capability in its spec. An invalid annotation causes a {@link
 * ContainerConfigException}.
 */
public record ComposeContainer(Pod pod, Container container) {
  /**
   * Returns the change to the container's OCI spec, in JSON, or empty if there is none.
   *
   * @param proc the directory /proc
   * @param warnings receives each limit that is lower than requested
   */
  public Optional<UnaryOperator<byte[]>> specChange(Path proc, Consumer<String> warnings)
      throws IOException {
    List<Consumer<JsonObject>> changes = new ArrayList<>();
    JsonObject requested = json(ContainerLimits.ANNOTATION);
    if (!requested.isEmpty()) {
      OciLimits limits = OciLimits.of(requested, adds(ContainerLimits.CAPABILITY), proc);
      changes.add(spec -> limits.applyTo(spec, warnings));
    }
    JsonObject tmpfs = json(ComposeMetadata.TMPFS);
    for (String path : tmpfs.keys()) {
      List<String> options = tmpfsOptions(path, tmpfs.strings(path));
      changes.add(spec ->
          spec.objects("mounts").stream()
              .filter(mount -> path.equals(mount.string("destination")))
              .forEach(mount ->
                  mount.put("type", "tmpfs").put("source", "tmpfs").put("options", options)));
    }
    if (changes.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(bytes -> {
      JsonObject spec = Json.parseObject(bytes);
      changes.forEach(change -> change.accept(spec));
      return Json.write(spec);
    });
  }

  /** Only a volume of the container is replaced, never a mount that the runtime has added. */
  private List<String> tmpfsOptions(String path, List<String> requested) {
    boolean isEmptyDir =
        container.getVolumeMounts().stream()
            .filter(mount -> mount.getMountPath().equals(path))
            .anyMatch(mount ->
                pod.getSpec().getVolumes().stream()
                    .filter(volume -> volume.getName().equals(mount.getName()))
                    .anyMatch(volume ->
                        volume.getEmptyDir() != null
                            && "Memory".equals(volume.getEmptyDir().getMedium())));
    if (!isEmptyDir
        || !requested.stream().allMatch(ComposeMetadata.TMPFS_OPTION.asMatchPredicate())) {
      throw invalid(ComposeMetadata.TMPFS, "options of emptyDir volumes with the medium Memory");
    }
    List<String> options = new ArrayList<>(List.of("nosuid", "nodev", "rprivate"));
    options.addAll(requested);
    return options;
  }

  List<Device> devices() {
    List<Device> devices = new ArrayList<>();
    for (String line : annotation(ComposeMetadata.DEVICES).lines().toList()) {
      if (!adds(ComposeMetadata.DEVICES_CAPABILITY)) {
        throw new ContainerConfigException(
            "a container gets the devices of the annotation %s only if it adds the capability %s"
                .formatted(ComposeMetadata.DEVICES, ComposeMetadata.DEVICES_CAPABILITY));
      }
      if (!line.matches("/[^:]+:/[^:]+:[rwm]{1,3}")) {
        throw invalid(ComposeMetadata.DEVICES, "lines such as /dev/kvm:/dev/kvm:rw");
      }
      String[] parts = line.split(":", 3);
      devices.add(
          Device.newBuilder()
              .setHostPath(parts[0])
              .setContainerPath(parts[1])
              .setPermissions(parts[2])
              .build());
    }
    return devices;
  }

  /** In a user namespace, a capability gives no access to the node. */
  private boolean adds(String capability) {
    SecurityContext context = container.getSecurityContext();
    return context != null
        && !Boolean.FALSE.equals(pod.getSpec().getHostUsers())
        && (Boolean.TRUE.equals(context.getPrivileged())
            || (context.getCapabilities() != null
                && context.getCapabilities().getAdd().stream()
                    .anyMatch(List.of(capability, "ALL")::contains)));
  }

  /** Returns an empty string for an init container or an ephemeral one. */
  private String annotation(String key) {
    return pod.getSpec().getContainers().stream()
            .anyMatch(one -> one.getName().equals(container.getName()))
        ? pod.getMetadata().getAnnotations().getOrDefault(key, "")
        : "";
  }

  private JsonObject json(String key) {
    try {
      return annotation(key).isEmpty() ? new JsonObject() : Json.parseObject(annotation(key));
    } catch (TreeSyntaxException notAnObject) {
      throw invalid(key, "a JSON object");
    }
  }

  static ContainerConfigException invalid(String key, String expected) {
    return new ContainerConfigException(
        "the annotation %s must have %s: correct or remove it".formatted(key, expected));
  }
}
