package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;

/** Common API requests about one object. Failures that a method does not name are thrown. */
public final class ApiCalls {
  private ApiCalls() {}

  /** Reads the object from the API server. Returns empty if it is gone or has another UID. */
  public static <T extends HasMetadata> Optional<T> findLive(Resource<T> resource, T object) {
    ObjectMeta meta = object.getMetadata();
    return resource
        .inNamespace(meta.getNamespace())
        .find(meta.getName())
        .filter(live -> live.getMetadata().getUid().equals(meta.getUid()));
  }

  /** Reads an object from the API server. Needs only the list permission, not get. */
  public static <T extends HasMetadata> Optional<T> findByList(Resource<T> resource, String name) {
    return resource.list(ListOptions.fields("metadata.name=" + name)).items().stream().findFirst();
  }

  /** Creates the object, unless one of that name exists. */
  public static <T extends HasMetadata> void createIfAbsent(Resource<T> resource, T object) {
    ignoring(ApiException::isAlreadyExists, () -> resource.create(object));
  }

  /** Deletes the object, with its UID as a precondition. Returns false if it is already gone. */
  public static <T extends HasMetadata> boolean delete(Resource<T> resource, T object) {
    ObjectMeta meta = object.getMetadata();
    return resource
        .inNamespace(meta.getNamespace())
        .deleteIfPresent(meta.getName(), DeleteOptions.ofUid(meta.getUid()));
  }

  /** Patches metadata fields, with the object's UID and resource version as preconditions. */
  public static <T extends HasMetadata> T patchMetadata(
      Resource<T> resource, T object, Map<String, ?> fields) {
    ObjectMeta meta = object.getMetadata();
    Map<String, Object> patch = new LinkedHashMap<>(fields);
    patch.put("uid", meta.getUid());
    patch.put("resourceVersion", meta.getResourceVersion());
    return resource
        .inNamespace(meta.getNamespace())
        .mergePatch(meta.getName(), Map.of("metadata", patch));
  }

  /** Sends a request, and treats the expected failures as success. */
  public static void ignoring(Predicate<ApiException> expected, Runnable request) {
    try {
      request.run();
    } catch (ApiException e) {
      if (!expected.test(e)) {
        throw e;
      }
    }
  }
}
