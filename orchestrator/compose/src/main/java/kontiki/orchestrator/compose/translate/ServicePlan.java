package kontiki.orchestrator.compose.translate;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The objects of one service, and how {@code up} starts it.
 *
 * @param supporting the objects that must exist before the workload; PVCs may be shared
 * @param external objects that the user must have created
 * @param privatePorts the TCP ports that are published on a loopback address, as LOCAL:TARGET
 * @param attachment what other projects need to know about the service's networks
 */
public record ServicePlan(
    ProjectObject workload,
    List<ProjectObject> supporting,
    List<ProjectObject> external,
    List<String> privatePorts,
    JsonObject attachment,
    Startup startup) {
  /** A service that must have started or, with {@code needsReady}, be healthy or complete. */
  public record Dependency(String service, boolean needsReady, boolean required) {}

  /**
   * When a service starts, and when it has failed.
   *
   * @param healthTimeout how long a running container may take to pass its health check
   * @param rollback whether to restore the previous pod template after a failed update
   * @param volumeGroup the PVCs that must be on one node with the service's own, or none
   */
  public record Startup(
      List<Dependency> dependencies,
      Duration healthTimeout,
      boolean rollback,
      List<String> volumeGroup) {}

  /** Returns a plan that starts a workload as it is in the cluster. */
  public static ServicePlan ofExisting(ProjectObject workload, Startup startup) {
    return new ServicePlan(workload, List.of(), List.of(), List.of(), new JsonObject(), startup);
  }

  public String name() {
    return workload.name();
  }

  public List<ProjectObject> objects() {
    return Stream.concat(supporting.stream(), Stream.of(workload)).toList();
  }
}
