package kontiki.orchestrator.controllers.autoscaling;

import static kontiki.orchestrator.controllers.OptionalFields.orZero;

import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ResourceRef;

/** Reads and writes the {@code scale} subresource of any kind. Thread-safe. */
final class ScaleClient {
  private final ApiClient client;
  private final RestMapper restMapper;

  ScaleClient(ApiClient client, RestMapper restMapper) {
    this.client = client;
    this.restMapper = restMapper;
  }

  /** A Scale object and its API path. */
  record TargetScale(String path, Scale scale) {
    int replicas() {
      return scale.getSpec() == null ? 0 : orZero(scale.getSpec().getReplicas());
    }

    int statusReplicas() {
      return scale.getStatus() == null ? 0 : orZero(scale.getStatus().getReplicas());
    }

    /** Returns the pod selector, or an empty string if there is none. */
    String selector() {
      String selector = scale.getStatus() == null ? null : scale.getStatus().getSelector();
      return selector == null ? "" : selector;
    }
  }

  /**
   * Reads the target's scale.
   *
   * @throws ApiException if the target has no scale subresource or the request fails
   */
  TargetScale find(String namespace, CrossVersionObjectReference target) {
    ResourceRef kind = restMapper.find(target.getApiVersion(), target.getKind());
    String path = kind.path(namespace, target.getName(), "scale");
    try {
      return new TargetScale(path, Json.read(client.get(path), Scale.class));
    } catch (ApiException e) {
      if (e.isNotFound()) {
        restMapper.invalidate(kind);
      }
      throw e;
    }
  }

  /**
   * Sets the replica count.
   *
   * @throws ApiException if the request fails, including a conflict with a concurrent change
   */
  void update(TargetScale found, int replicas) {
    Scale desired = Json.copy(found.scale(), Scale.class);
    desired.getSpec().setReplicas(replicas);
    client.send(ApiRequest.of("PUT", found.path(), "application/json", Json.write(desired)));
  }
}
