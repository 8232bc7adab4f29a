package kontiki.orchestrator.cli.stream;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.logs.LogQuery;

/** A pod, or an object that has pods. The object need not exist. */
public record LogTarget(ResourceDiscovery.Resource resource, String namespace, String name) {
  /** Workloads with interchangeable pods, where the log of one pod is rarely what is wanted. */
  private static final Set<String> SEARCHED_BY_DEFAULT =
      Set.of(
          "deployment.apps",
          "statefulset.apps",
          "daemonset.apps",
          "replicaset.apps",
          "replicationcontroller",
          "cronjob.batch");

  static LogTarget parse(CtlApiConnection session, String text) {
    String[] parts = text.split("/", 2);
    String name = parts[parts.length - 1];
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name of the pod or workload is empty");
    }
    return parts.length == 1 || parts[0].equals("pod")
        ? new LogTarget(ResourceDiscovery.PODS, session.namespace(), name)
        : new LogTarget(session.discovery().type(parts[0]), session.namespace(), name);
  }

  boolean isPod() {
    return resource.qualified().equals("pod");
  }

  boolean isSearchedByDefault() {
    return SEARCHED_BY_DEFAULT.contains(resource.qualified());
  }

  /** Whether its pods can be found by name alone, without reading the object's selector. */
  boolean isFoundByName() {
    return isPod() || isSearchedByDefault() || resource.qualified().equals("job.batch");
  }

  /** Restricts a query to this object's pods. */
  public LogQuery restrict(CtlApiConnection session, LogQuery query) {
    if (isPod()) {
      return query.with("pod", name);
    }
    return isFoundByName()
        ? query.with("owner", resource.kind() + "/" + name)
        : query.with("labelSelector", get(session).selector());
  }

  /** Whether it is a Job that has finished and has no pods left, as after its backoff limit. */
  boolean isFinishedJobWithoutPods(CtlApiConnection session) {
    if (!resource.qualified().equals("job.batch")) {
      return false;
    }
    CtlFetchedObject job = get(session);
    return Stream.of("Failed", "FailureTarget", "Complete")
            .anyMatch(type -> "True".equals(job.condition(type).get("status")))
        && CtlFetchedObject.list(session, ResourceDiscovery.PODS, namespace, job.selector())
            .isEmpty();
  }

  /** Gets the object, or throws ApiException. */
  public CtlFetchedObject get(CtlApiConnection session) {
    return CtlFetchedObject.get(session, resource, namespace, name);
  }

  /** Returns the server's error if the object does not exist, as far as the user may know. */
  Optional<ApiException> notFoundError(CtlApiConnection session) {
    try {
      var _ = get(session);
      return Optional.empty();
    } catch (ApiException failed) {
      if (!failed.isNotFound() && !failed.isForbidden()) {
        throw failed;
      }
      return Optional.of(failed).filter(ApiException::isNotFound);
    }
  }
}
