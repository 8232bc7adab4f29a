package kontiki.orchestrator.compose.translate;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The volumes without a name: those in a service's {@code volumes}, and those that its image
 * declares. Each has a PVC, whose name follows from the service and the path.
 */
public final class AnonymousVolumes {
  /** The label of a PVC with the name of its service. */
  public static final String SERVICE_LABEL = "compose.kontiki.io/anonymous-volume-of";

  /** The annotation of a PVC with its path in the container. */
  public static final String PATH_ANNOTATION = "compose.kontiki.io/mount-path";

  /** The annotation of a PVC with a number that each {@code up --renew-anon-volumes} increases. */
  public static final String GENERATION_ANNOTATION = "compose.kontiki.io/generation";

  private AnonymousVolumes() {}

  /** Returns a container's path as an absolute one, without empty elements. */
  public static String normalize(String path) {
    return Stream.of(path.split("/", -1))
        .filter(element -> !element.isEmpty() && !element.equals("."))
        .collect(Collectors.joining("/", "/", ""));
  }

  /** Returns the paths of the image's volumes that are not among the service's mounts. */
  static List<String> ofImage(ServiceContext service, Set<String> mounted) {
    Set<String> taken =
        mounted.stream().map(AnonymousVolumes::normalize).collect(Collectors.toSet());
    return ClusterFacts.of(service.get()).imageVolumes().stream()
        .map(AnonymousVolumes::normalize)
        .filter(path -> !taken.contains(path) && !path.matches("(?s)/|/(dev|proc|sys)(/.*)?"))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns whether the service has one container at a time. Otherwise each needs its own volume,
   * and a workload's template cannot give its pods different PVCs that outlast them.
   */
  static boolean arePersistent(ServiceContext service) {
    return !service.isOneOff()
        && service.replicas() <= 1
        && !service.get("deploy", "mode").is("global")
        && !service.get("deploy", "update_config", "order").is("start-first");
  }

  static ProjectObject pvc(ServiceContext service, String target) {
    String path = normalize(target);
    int generation = ClusterFacts.of(service.get()).generations().getOrDefault(path, 1);
    String name =
        "%s.%s-%s"
            .formatted(
                service.name(),
                ObjectNames.dnsLabel(path.substring(path.lastIndexOf('/') + 1)),
                ObjectNames.hash(generation + path));
    ProjectObject pvc = VolumeTranslator.newPvc(service, name, service.options().volumeSize());
    JsonObject metadata = pvc.json().ensureObject("metadata");
    metadata.ensureObject("labels").put(SERVICE_LABEL, service.name());
    metadata
        .ensureObject("annotations")
        .put(PATH_ANNOTATION, path)
        .put(GENERATION_ANNOTATION, String.valueOf(generation));
    return pvc;
  }
}
