package kontiki.orchestrator.compose.translate;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.objects.ImageInspection;
import kontiki.orchestrator.objects.ImageInspection.Accounts;
import kontiki.orchestrator.objects.ImageInspection.HealthCheck;
import org.jspecify.annotations.Nullable;

/**
 * What the translation of a service needs to know besides the files. It is added to the service's
 * keys, so that every translator sees the same service.
 *
 * @param image what the image declares; null if that is unknown
 * @param generations the number of each anonymous volume's current PVC, by its path; 1 if missing
 * @param hostPaths the sources of the bind mounts that have been written to on a node
 */
public record ClusterFacts(
    ImageInspection.@Nullable Result image,
    Map<String, Integer> generations,
    Set<String> hostPaths) {
  /**
   * The annotation of a workload with what its image declared at the last {@code up}, or empty if
   * that is unknown. Release 1.1.0 and {@code convert} do not set it.
   */
  public static final String IMAGE_ANNOTATION = "compose.kontiki.io/image-config";

  /** No file can set this key, because it is not in the schema. */
  private static final String KEY = "cluster-facts";

  private static final ClusterFacts NONE = new ClusterFacts(null, Map.of(), Set.of());

  static ClusterFacts of(ComposeNode service) {
    return service.get(KEY).isSet()
        ? Json.read(service.get(KEY).text().getBytes(StandardCharsets.UTF_8), ClusterFacts.class)
        : NONE;
  }

  /** Returns the project with these facts about a service, and with its image's health check. */
  public ComposeProject addTo(ComposeProject project, String service) {
    JsonObject keys = JsonObject.of(KEY, Json.text(this));
    if (image != null && image.healthCheck().test().size() > 1) {
      keys.put(
          "healthcheck",
          merge(project.allServices().get(service, "healthcheck"), image.healthCheck()));
    }
    return project.withServiceKeys(service, keys);
  }

  /** As in Docker, the image provides each value that the file leaves empty or zero. */
  private static JsonObject merge(ComposeNode own, HealthCheck image) {
    JsonObject merged = own.toJson(text -> text) instanceof JsonObject set ? set : new JsonObject();
    if (own.get("test").items().isEmpty()) {
      merged.put("test", JsonArray.copyOf(image.test()));
    }
    if (own.get("retries").integer(0) == 0) {
      merged.put("retries", Math.min(image.retries(), Integer.MAX_VALUE));
    }
    List<String> keys = List.of("interval", "timeout", "start_period");
    List<Long> nanos =
        List.of(image.intervalNanos(), image.timeoutNanos(), image.startPeriodNanos());
    for (int i = 0; i < keys.size(); i++) {
      if (own.get(keys.get(i)).seconds(0) == 0 && nanos.get(i) > 0) {
        merged.put(keys.get(i), nanos.get(i) + "ns");
      }
    }
    return merged;
  }

  List<String> imageVolumes() {
    return image == null ? List.of() : image.volumes();
  }

  Optional<Accounts> accounts() {
    return Optional.ofNullable(image).map(ImageInspection.Result::accounts);
  }

  static void annotate(ComposeNode service, ProjectObject workload) {
    if (service.get(KEY).isSet()) {
      ImageInspection.Result image = of(service).image();
      workload
          .json()
          .ensureObject("metadata")
          .ensureObject("annotations")
          .put(IMAGE_ANNOTATION, image == null ? "" : Json.text(image));
    }
  }
}
