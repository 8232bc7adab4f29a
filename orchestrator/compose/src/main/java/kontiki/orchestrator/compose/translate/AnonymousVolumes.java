package kontiki.orchestrator.compose.translate;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;

/**
 * The volumes without a name: those in a service's {@code volumes}, and those that its image
 * declares. Each replica has a PVC for each. It is named VOLUME-SERVICE-INDEX, as by a StatefulSet,
 * so that the first replica keeps its data when the kind of the workload changes.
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
   * Returns whether the volumes outlast their pods. A global service, and one whose pods are
   * replaced while others serve, needs Swarm, which deletes anonymous volumes with each task.
   */
  static boolean arePersistent(ServiceContext service) {
    ComposeNode update = service.get("deploy", "update_config");
    return !service.isOneOff()
        && !service.get("deploy", "mode").is("global")
        && !update.get("order").is("start-first")
        && !(update.isSet() && service.replicas() > 1);
  }

  /** Returns the name of a path's volume in the pod. */
  static String volumeName(ServiceContext service, String target) {
    String path = normalize(target);
    String hash = ObjectNames.hash(generation(service, path) + path);
    return ObjectNames.dnsLabel(path.substring(path.lastIndexOf('/') + 1) + "-" + hash);
  }

  private static int generation(ServiceContext service, String path) {
    return ClusterFacts.of(service.get()).generations().getOrDefault(path, 1);
  }

  /** Returns the index of the replica that a PVC belongs to, which is the last part of its name. */
  public static int replica(ProjectObject pvc) {
    return Integer.parseInt(pvc.name().substring(pvc.name().lastIndexOf('-') + 1));
  }

  static ProjectObject pvc(ServiceContext service, String target, String name) {
    String path = normalize(target);
    ProjectObject pvc = VolumeTranslator.newPvc(service, name, service.options().volumeSize());
    JsonObject metadata = pvc.json().ensureObject("metadata");
    metadata.ensureObject("labels").put(SERVICE_LABEL, service.name());
    metadata
        .ensureObject("annotations")
        .put(PATH_ANNOTATION, path)
        .put(GENERATION_ANNOTATION, String.valueOf(generation(service, path)));
    return pvc;
  }
}
