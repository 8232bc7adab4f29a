package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A client for one resource type, in one namespace or across all. Every operation throws {@link
 * ApiException} if the server rejects it or is unreachable, and waits at most {@link
 * ApiRequest#DEFAULT_TIMEOUT} for a response. Immutable and thread-safe.
 */
public final class Resource<T extends HasMetadata> {
  /** The page size of {@link #listAll}. */
  public static final int CHUNK = 500;

  private static final String JSON_TYPE = "application/json";

  private final ApiClient client;
  private final ResourceRef ref;
  private final Class<T> type;
  private final @Nullable String namespace;
  private final boolean trimPods;
  private final @Nullable Duration timeout;

  Resource(
      ApiClient client,
      ResourceRef ref,
      Class<T> type,
      @Nullable String namespace,
      boolean trimPods) {
    this(client, ref, type, namespace, trimPods, null);
  }

  private Resource(
      ApiClient client,
      ResourceRef ref,
      Class<T> type,
      @Nullable String namespace,
      boolean trimPods,
      @Nullable Duration timeout) {
    this.client = client;
    this.ref = ref;
    this.type = type;
    this.namespace = namespace;
    this.trimPods = trimPods;
    this.timeout = timeout;
  }

  public ResourceRef ref() {
    return ref;
  }

  /** Returns a client scoped to a namespace, which cluster-scoped resources ignore. */
  public Resource<T> inNamespace(String name) {
    return new Resource<>(client, ref, type, ref.namespaced() ? name : null, trimPods, timeout);
  }

  /**
   * Returns a client whose lists and watches drop the pod fields that only the kubelet needs. Such
   * pods must not be written back with a full update. Equal parts of the objects are shared, so
   * they must not be modified.
   */
  public Resource<T> trimmed() {
    return new Resource<>(client, ref, type, namespace, true, timeout);
  }

  /** Returns a client for time-critical callers, which tries each request once with a timeout. */
  public Resource<T> withTimeout(Duration time) {
    return new Resource<>(client, ref, type, namespace, trimPods, time);
  }

  private byte[] request(
      String method, String path, @Nullable String contentType, byte @Nullable [] body) {
    return timeout == null
        ? client.request(method, path, contentType, body)
        : client.requestOnce(method, path, contentType, body, timeout);
  }

  public T get(String name) {
    return client.read(request("GET", ref.path(namespace, name, null), null, null), type);
  }

  /** Returns the object, or empty if it does not exist. */
  public Optional<T> find(String name) {
    return ApiException.emptyIfNotFound(() -> get(name));
  }

  /** Sends one list request. Returns all items, or one page if the options have a limit. */
  public ResourceList<T> list(ListOptions options) {
    String path = ref.path(namespace, null, null) + options.query(false);
    return ListResponseDecoder.read(request("GET", path, null, null), type, trimPods);
  }

  /** Like {@link #list}, but an undecodable item does not fail the others. */
  ResourceList<DecodeResult<T>> listEach(
      ListOptions options, UnaryOperator<DecodeResult<T>> admit) {
    String path = ref.path(namespace, null, null) + options.query(false);
    return client.get(
        path,
        body -> {
          try {
            return ListResponseDecoder.readEach(body, ref, type, trimPods, admit);
          } catch (IOException e) {
            throw ApiException.unreachable(client.server(), e);
          }
        });
  }

  /** Lists all items, page by page. The resource version is that of the first page's snapshot. */
  public ResourceList<T> listAll(ListOptions options) {
    List<T> items = new ArrayList<>();
    ResourceList<T> chunk = list(options.page(CHUNK, null));
    items.addAll(chunk.items());
    while (chunk.continueToken() != null) {
      chunk = list(options.page(CHUNK, chunk.continueToken()));
      items.addAll(chunk.items());
    }
    return new ResourceList<>(items, chunk.resourceVersion(), null);
  }

  public T create(T object) {
    String path = ref.path(namespaceOf(object), null, null);
    return client.read(request("POST", path, JSON_TYPE, Json.write(object)), type);
  }

  /** Replaces the object. If it has a resource version, that must still be the current one. */
  public T update(T object) {
    return put(object, null);
  }

  /** Replaces only the status. */
  public T updateStatus(T object) {
    return put(object, "status");
  }

  private T put(T object, @Nullable String subresource) {
    String path = ref.path(namespaceOf(object), nameOf(object), subresource);
    return client.read(request("PUT", path, JSON_TYPE, Json.write(object)), type);
  }

  /** Patches the object, or a subresource such as {@code status}. */
  public T patch(String name, PatchType patchType, byte[] patch, @Nullable String subresource) {
    String path = ref.path(namespace, name, subresource);
    return client.read(request("PATCH", path, patchType.contentType(), patch), type);
  }

  /** Applies a merge patch given as maps, lists and scalars. */
  public T mergePatch(String name, Object patch) {
    return patch(name, PatchType.MERGE, Json.write(patch), null);
  }

  /** Applies a merge patch, given as maps, lists and scalars, to the status subresource. */
  public T mergePatchStatus(String name, Object patch) {
    return patch(name, PatchType.MERGE, Json.write(patch), "status");
  }

  /** Requests deletion. Finalizers and the grace period may delay the object's removal. */
  public void delete(String name, DeleteOptions options) {
    request("DELETE", ref.path(namespace, name, null), JSON_TYPE, options.json());
  }

  /** Deletes the object. Returns false if it does not exist. */
  public boolean deleteIfPresent(String name, DeleteOptions options) {
    try {
      delete(name, options);
      return true;
    } catch (ApiException e) {
      if (e.isNotFound()) {
        return false;
      }
      throw e;
    }
  }

  /** Deletes all matching objects, page by page so that each request stays short. */
  public void deleteCollection(DeleteOptions options, ListOptions listOptions) {
    String token = null;
    do {
      String path = ref.path(namespace, null, null) + listOptions.page(CHUNK, token).query(false);
      byte[] deleted = request("DELETE", path, JSON_TYPE, options.json());
      token = ListResponseDecoder.read(deleted, PartialObjectMetadata.class, false).continueToken();
    } while (token != null);
  }

  /** Sends a POST or PUT request to a subresource such as binding, eviction or finalize. */
  public byte[] subresource(String method, String name, String subresource, Object body) {
    String path = ref.path(namespace, name, subresource);
    return request(method, path, JSON_TYPE, Json.write(body));
  }

  /** Opens a watch. The caller must close it. */
  public Watch<T> watch(ListOptions options) {
    String path = ref.path(namespace, null, null) + options.query(true);
    return new Watch<>(
        client.open(ApiRequest.get(path)),
        new WatchEventDecoder<>(ref, type, trimPods)::decode,
        client.server());
  }

  private @Nullable String namespaceOf(T object) {
    if (!ref.namespaced()) {
      return null;
    }
    String objectNamespace = object.getMetadata().getNamespace();
    String found = objectNamespace != null ? objectNamespace : namespace;
    if (found == null) {
      throw new IllegalArgumentException("a " + ref.kind() + " needs a namespace");
    }
    return found;
  }

  private static String nameOf(HasMetadata object) {
    ObjectMeta meta = object.getMetadata();
    if (meta.getName() == null) {
      throw new IllegalArgumentException("an object must have a name to be updated");
    }
    return meta.getName();
  }
}
