package kontiki.orchestrator.compose.translate;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.ImageInspection;

/** The init container that copies an image's files into empty volumes. */
public final class CopyContainer {
  /** Every node has this image, which contains BusyBox. */
  public static final String TOOLS_IMAGE = "kontiki/kubia";

  /** Where the tools find the files of an image that has no shell. */
  private static final String IMAGE_ROOT = "/.kontiki-image";

  /** Takes pairs of an image directory and a volume, and fills empty volumes as Docker does. */
  private static final String COPY_SCRIPT =
      """
      while [ $# -gt 0 ]; do
        files=$(ls -A "$2")
        if [ -d "$1" ] && [ -z "${files#lost+found}" ]; then cp -a "$1/." "$2"; fi
        shift 2
      done
      """;

  private CopyContainer() {}

  static void addTo(
      ServiceContext service, JsonObject pod, JsonObject container, List<JsonObject> mountsToFill) {
    ImageInspection.Result image = ClusterFacts.of(service.get()).image();
    String root = image == null || image.canCopy() ? "" : IMAGE_ROOT;
    List<String> command = new ArrayList<>(List.of("sh", "-ec", COPY_SCRIPT, "sh"));
    List<JsonObject> targets = new ArrayList<>();
    for (JsonObject mount : mountsToFill) {
      String path = "/.kontiki-volume-" + targets.size();
      command.addAll(List.of(root + mount.string("mountPath", ""), path));
      targets.add(JsonObject.of("name", mount.get("name"), "mountPath", path));
    }
    // Only root can keep the owners of the files.
    JsonObject security =
        JsonObject.of(
            "runAsUser",
            0,
            "allowPrivilegeEscalation",
            false,
            "capabilities",
            JsonObject.of(
                "drop",
                List.of("ALL"),
                "add",
                List.of("CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID")));
    JsonObject copier = JsonObject.of("name", ObjectNames.COPY_CONTAINER);
    Stream.of("image", "imagePullPolicy", "resources")
        .filter(container::has)
        .forEach(field -> copier.put(field, JsonObject.deepCopyOf(container.get(field))));
    if (!root.isEmpty()) {
      JsonObject source =
          JsonObject.of(
              "reference", container.get("image"), "pullPolicy", container.get("imagePullPolicy"));
      pod.ensureList("volumes").add(JsonObject.of("name", "image", "image", source));
      targets.add(JsonObject.of("name", "image", "mountPath", root));
      copier.put("image", TOOLS_IMAGE).put("imagePullPolicy", "Never");
    }
    copier
        .put("command", command.stream().map(ContainerTranslator::escape).toList())
        .put("securityContext", security)
        .put("volumeMounts", targets);
    pod.ensureList("initContainers").add(copier);
  }
}
