package kontiki.orchestrator.apiserver.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.AdmissionPlugin;
import kontiki.orchestrator.apiserver.admission.AdmissionSettings;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.cache.ObjectSize;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Capacity;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ObjectDeleter;
import kontiki.orchestrator.apiserver.registry.ObjectWriter;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.registry.WriteOptions;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.Storage;

/** The caches, writer and deleter of an API server with a chosen capacity and clock. */
final class LimitedWritePath implements AutoCloseable {
  static final ApiUserInfo TENANT = ApiUserInfo.of("alice");
  static final ApiUserInfo CONTROLLER = ApiUserInfo.of("system:kube-controller-manager");
  static final ApiUserInfo ADMIN = ApiUserInfo.of("root", ApiUserInfo.MASTERS_GROUP);

  private final List<StoredResource> resources =
      ResourceRegistry.stored(ResourceCatalog.builtin(), Map.of());
  private final Storage storage;
  private final WatchCacheUpdater feed;
  private final ObjectWriter writer;
  private final ObjectDeleter deleter;

  /** The code is 200 for any success. */
  record Result(int code, String message, long retrySeconds, List<String> warnings) {}

  LimitedWritePath(
      Storage storage, Capacity capacity, InstantSource clock, AdmissionPlugin... plugins) {
    this(storage, capacity, new MemoryBudget(16L << 30), clock, plugins);
  }

  LimitedWritePath(
      Storage storage,
      Capacity capacity,
      MemoryBudget budget,
      InstantSource clock,
      AdmissionPlugin... plugins) {
    this.storage = storage;
    feed = new WatchCacheUpdater(storage, resources.stream().map(StoredResource::cache).toList());
    feed.start();
    var source =
        new NamespaceLimitSource(
            resource("namespaces").cache(),
            resource("resourcequotas").cache(),
            () -> capacity,
            AdmissionSettings.DEFAULT_PLUGINS);
    var limiter = new NamespaceLimiter(source, feed, budget, clock);
    var requestMemory = new RequestMemoryBudget(budget);
    var admission = new AdmissionChain(List.of(plugins));
    writer = new ObjectWriter(storage, admission, requestMemory, limiter, clock, new Random(1));
    deleter = new ObjectDeleter(storage, admission, requestMemory, limiter, clock);
    awaitCaches();
  }

  StoredResource resource(String plural) {
    return resources.stream()
        .filter(each -> each.type().plural().equals(plural))
        .findFirst()
        .orElseThrow();
  }

  ResourceCall call(ApiUserInfo user, String plural, String namespace, String name) {
    StoredResource resource = resource(plural);
    return new ResourceCall(
        user,
        resource,
        resource.type(),
        namespace,
        name,
        "",
        WriteOptions.INTERNAL,
        new ArrayList<>());
  }

  Result create(ResourceCall call, JsonObject object) {
    object.put("kind", call.type().kind()).put("apiVersion", call.type().apiVersion());
    object.ensureObject("metadata").put("name", call.name());
    return run(call, () -> writer.create(call, ObjectSchema.of(call.type()).complete(object)));
  }

  Result update(ResourceCall call, UnaryOperator<JsonObject> change) {
    return run(call, () -> writer.updateExisting(call, change));
  }

  /** Records an event of about 50 KB. */
  Result recordEvent(String namespace, String name) {
    JsonObject subject = JsonObject.of("kind", "Pod", "namespace", namespace, "name", "web");
    return create(
        call(CONTROLLER, "events", namespace, name),
        JsonObject.of("involvedObject", subject, "message", "x".repeat(50_000)));
  }

  /** Creates or replaces an object. */
  Result put(ResourceCall call, JsonObject fields) {
    if (storage.get(call.key()).entry() == null) {
      return create(call, fields);
    }
    return update(
        call,
        old -> {
          fields.forEach(old::put);
          return old;
        });
  }

  Result delete(ResourceCall call, DeleteOptions options) {
    return run(call, () -> deleter.delete(call, options));
  }

  void setMode(String namespace, String mode) {
    JsonObject metadata =
        JsonObject.of(
            "name", namespace, "annotations", JsonObject.of("kontiki.io/namespace-limits", mode));
    ResourceCall call = call(ADMIN, "namespaces", "", namespace);
    assertThat(put(call, JsonObject.of("metadata", metadata)).code()).isEqualTo(200);
  }

  void setQuota(String namespace, JsonObject hard) {
    ResourceCall call = call(ADMIN, "resourcequotas", namespace, "quota");
    JsonObject quota = JsonObject.of("spec", JsonObject.of("hard", hard));
    assertThat(put(call, quota).code()).isEqualTo(200);
  }

  ObjectSize usage(String namespace) {
    return feed.usage(namespace);
  }

  long heapBytes() {
    return feed.heapBytes();
  }

  private Result run(ResourceCall call, Runnable write) {
    try {
      write.run();
      awaitCaches();
      return new Result(200, "", 0, call.warnings());
    } catch (StatusException e) {
      return new Result(
          e.code(), e.text(), e.details().integer("retryAfterSeconds", -1), List.of());
    }
  }

  void awaitCaches() {
    try {
      assertThat(feed.await(storage.currentRevision(), 30_000)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    feed.close();
  }
}
