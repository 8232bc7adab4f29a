package kontiki.orchestrator.controllers.disruption;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Discovery;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds the desired replicas of workloads: from the cache for built-in kinds, and from the scale
 * subresource for others.
 */
final class WorkloadScaleFinder {
  private final ApiClient client;
  private final Store<Deployment> deployments;
  private final Store<ReplicaSet> replicaSets;
  private final Store<StatefulSet> statefulSets;
  private final Store<ReplicationController> replicationControllers;

  WorkloadScaleFinder(ControllerContext context) {
    this.client = context.client();
    this.deployments = context.cluster().deployments.store();
    this.replicaSets = context.cluster().replicaSets.store();
    this.statefulSets = context.cluster().statefulSets.store();
    this.replicationControllers = context.cluster().replicationControllers.store();
  }

  /** A workload's UID and desired replicas. */
  private record Scale(String uid, int replicas) {
    static Scale of(HasMetadata owner, @Nullable Integer replicas) {
      return new Scale(owner.getMetadata().getUid(), replicas == null ? 1 : replicas);
    }
  }

  /**
   * Sums the replicas of the workloads that control these pods. Unmanaged pods are ignored.
   *
   * @throws ApiException if a workload has no scale subresource or a request fails
   */
  int expectedScale(List<Pod> pods) {
    Map<String, Scale> byOwner = new HashMap<>();
    for (Pod pod : pods) {
      Owners.controllerOf(pod)
          .ifPresent(owner -> byOwner.computeIfAbsent(owner.getUid(), uid -> find(pod, owner)));
    }
    Map<String, Integer> byWorkload = new HashMap<>();
    byOwner.values().forEach(scale -> byWorkload.put(scale.uid, scale.replicas));
    return Math.clamp(
        byWorkload.values().stream().mapToLong(Integer::longValue).sum(), 0, Integer.MAX_VALUE);
  }

  private Scale find(Pod pod, OwnerReference owner) {
    String namespace = pod.getMetadata().getNamespace();
    Optional<Scale> found =
        switch (owner.getApiVersion() + " " + owner.getKind()) {
          case "apps/v1 ReplicaSet" -> ofReplicaSet(namespace, owner);
          case "apps/v1 StatefulSet" ->
              fromCache(statefulSets, namespace, owner, set -> set.getSpec().getReplicas());
          case "v1 ReplicationController" ->
              fromCache(
                  replicationControllers, namespace, owner, set -> set.getSpec().getReplicas());
          default -> fromScaleSubresource(namespace, owner);
        };
    return found.orElseThrow(() ->
        new ApiException(
            404,
            "NotFound",
            "found no controllers for pod \"" + pod.getMetadata().getName() + "\""));
  }

  /** Uses the owning Deployment, if any, since it has several ReplicaSets during a rollout. */
  private Optional<Scale> ofReplicaSet(String namespace, OwnerReference owner) {
    Optional<OwnerReference> deployment =
        replicaSets
            .get(namespace, owner.getName())
            .filter(set -> set.getMetadata().getUid().equals(owner.getUid()))
            .flatMap(Owners::controllerOf)
            .filter(each -> each.getKind().equals("Deployment"));
    return deployment.isPresent()
        ? fromCache(deployments, namespace, deployment.get(), each -> each.getSpec().getReplicas())
        : fromCache(replicaSets, namespace, owner, set -> set.getSpec().getReplicas());
  }

  private static <T extends HasMetadata> Optional<Scale> fromCache(
      Store<T> store,
      String namespace,
      OwnerReference owner,
      Function<T, @Nullable Integer> replicas) {
    return store
        .get(namespace, owner.getName())
        .filter(found -> found.getMetadata().getUid().equals(owner.getUid()))
        .map(found -> Scale.of(found, replicas.apply(found)));
  }

  private Optional<Scale> fromScaleSubresource(String namespace, OwnerReference owner) {
    ResourceRef kind =
        Discovery.all(client).stream()
            .map(Discovery.Served::ref)
            .filter(ref -> ref.kind().equals(owner.getKind()))
            .filter(ref -> ref.apiVersion().equals(owner.getApiVersion()))
            .findFirst()
            .orElseThrow(() ->
                new ApiException(
                    404,
                    "NotFound",
                    "no matches for kind \"%s\" in version \"%s\""
                        .formatted(owner.getKind(), owner.getApiVersion())));
    JsonNode scale;
    try {
      scale = Json.tree(client.get(kind.path(namespace, owner.getName(), "scale")));
    } catch (ApiException e) {
      if (!e.isNotFound()) {
        throw e;
      }
      // The response names the object only if the subresource exists.
      if (Optional.ofNullable(e.status())
          .map(Status::getDetails)
          .filter(details -> owner.getName().equals(details.getName()))
          .isPresent()) {
        return Optional.empty();
      }
      throw new ApiException(
          404, "NotFound", kind.qualifiedName() + " does not implement the scale subresource");
    }
    String uid = scale.path("metadata").path("uid").asString("");
    return uid.equals(owner.getUid())
        ? Optional.of(new Scale(uid, scale.path("spec").path("replicas").asInt(0)))
        : Optional.empty();
  }
}
