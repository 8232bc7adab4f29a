package kontiki.orchestrator.apiserver.admission.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.AdmissionSettings;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.limits.MemoryBudget;
import kontiki.orchestrator.apiserver.limits.NamespaceLimitSource;
import kontiki.orchestrator.apiserver.limits.NamespaceLimiter;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Capacity;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget;
import kontiki.orchestrator.apiserver.registry.ObjectWriter;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StorageCodec;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests quota enforcement by several API servers that share one datastore. */
class ResourceQuotaAdmissionTest {
  private static final long SYNC_TIMEOUT_MILLIS = 60_000;

  private final Storage storage = new MemoryStorage();
  private final List<WatchCacheUpdater> feeds = new ArrayList<>();

  @AfterEach
  void stop() {
    feeds.forEach(WatchCacheUpdater::close);
    storage.close();
  }

  /** The write path of an API server. */
  private record Server(List<StoredResource> resources, ObjectWriter writer) {
    StoredResource resource(String name) {
      return named(resources, name);
    }

    void create(String resource, JsonObject object) {
      String name = String.valueOf(object.stringAt("metadata", "name"));
      ResourceCall call = ResourceCall.internal(resource(resource), "here", name);
      writer.create(call, ObjectSchema.of(call.type()).complete(object));
    }
  }

  private Server server() throws InterruptedException {
    List<StoredResource> resources = ResourceRegistry.stored(ResourceCatalog.builtin(), Map.of());
    WatchCacheUpdater feed =
        new WatchCacheUpdater(storage, resources.stream().map(StoredResource::cache).toList());
    feeds.add(feed);
    feed.start();
    assertThat(feed.await(0, SYNC_TIMEOUT_MILLIS)).isTrue();
    StoredResource quotas = named(resources, "resourcequotas");
    InstantSource clock = () -> Instant.parse("2030-01-01T00:00:00Z");
    var limits =
        new NamespaceLimitSource(
            named(resources, "namespaces").cache(),
            quotas.cache(),
            () -> new Capacity(1 << 30, 1 << 30),
            AdmissionSettings.DEFAULT_PLUGINS);
    var plugin =
        new ResourceQuotaAdmission(quotas, storage, clock, (_, _) -> Amounts.NONE, List.of());
    return new Server(
        resources,
        new ObjectWriter(
            storage,
            new AdmissionChain(List.of(plugin)),
            new RequestMemoryBudget(new MemoryBudget(1 << 30)),
            new NamespaceLimiter(limits, feed, new MemoryBudget(1 << 30), clock),
            InstantSource.system(),
            new Random(1)));
  }

  private static StoredResource named(List<StoredResource> resources, String name) {
    return resources.stream()
        .filter(each -> each.type().groupResource().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private String quota(String name, JsonObject hard, JsonObject used) {
    StoredResource quotas =
        ResourceRegistry.stored(ResourceCatalog.builtin(), Map.of()).stream()
            .filter(each -> each.type().groupResource().equals("resourcequotas"))
            .findFirst()
            .orElseThrow();
    JsonObject quota =
        JsonObject.of(
            "kind", "ResourceQuota",
            "apiVersion", "v1",
            "metadata", JsonObject.of("name", name, "namespace", "here"),
            "spec", JsonObject.of("hard", hard),
            "status", JsonObject.of("hard", hard, "used", used));
    String key = quotas.key("here", name);
    storage.create(key, StorageCodec.encode(quota), Storage.NO_TTL);
    return key;
  }

  private JsonObject used(String key) {
    Storage.Entry entry = storage.get(key).entry();
    assertThat(entry).isNotNull();
    return StorageCodec.decode(entry).ensureObject("status").ensureObject("used");
  }

  private static JsonObject configMap(String name) {
    return JsonObject.of(
        "kind", "ConfigMap",
        "apiVersion", "v1",
        "metadata", JsonObject.of("name", name, "namespace", "here"));
  }

  @Test
  void objectMemoryCountsAllKindsAndOnlyRefusesGrowth() throws InterruptedException {
    quota("size", JsonObject.of("kontiki.io/object-memory", "100Ki"), new JsonObject());
    Server server = server();
    server.create(
        "configmaps", configMap("text").put("data", JsonObject.of("a", "{\",".repeat(15_000))));
    awaitCaches();
    JsonObject account = configMap("labels").put("kind", "ServiceAccount");
    for (int i = 0; i < 250; i++) {
      account.ensureObject("metadata").ensureObject("labels").put("l" + i, "");
    }
    assertThatThrownBy(() -> server.create("serviceaccounts", account))
        .hasMessageContainingAll("exceeded quota: size", "limited: kontiki.io/object-memory=100Ki");
    assertThatThrownBy(() -> setText(server, 110_000)).hasMessageContaining("exceeded quota");

    String lower = quota("lower", JsonObject.of("kontiki.io/object-memory", "0"), new JsonObject());
    awaitCaches();
    setText(server, 1_000);
    server.create("endpoints", configMap("web").put("kind", "Endpoints"));
    storage.delete(lower, storage.get(lower).entry().revision());
    awaitCaches();
    server.create("serviceaccounts", account);
    setText(server, 15_000);

    String key = server.resource("configmaps").key("here", "text");
    storage.delete(key, storage.get(key).entry().revision());
    awaitCaches();
    server.create(
        "configmaps", configMap("text").put("data", JsonObject.of("a", "x".repeat(15_000))));
  }

  private static void setText(Server server, int length) {
    ResourceCall call = ResourceCall.internal(server.resource("configmaps"), "here", "text");
    server
        .writer()
        .updateExisting(call, old -> old.put("data", JsonObject.of("a", "x".repeat(length))));
  }

  private void awaitCaches() throws InterruptedException {
    assertThat(feeds.getFirst().await(storage.currentRevision(), SYNC_TIMEOUT_MILLIS)).isTrue();
  }

  @Test
  void concurrentWritersOnTwoServersNeverExceedLimit() throws Exception {
    int limit = 25;
    int each = 40;
    String one =
        quota("one", JsonObject.of("configmaps", "" + limit), JsonObject.of("configmaps", "0"));
    String two =
        quota(
            "two", JsonObject.of("count/configmaps", "1k"), JsonObject.of("count/configmaps", "0"));
    List<Server> servers = List.of(server(), server());
    List<Future<Boolean>> attempts = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < each; i++) {
        for (Server server : servers) {
          String name = "c" + attempts.size();
          attempts.add(threads.submit(() -> created(server, name)));
        }
      }
    }
    int created = 0;
    for (Future<Boolean> attempt : attempts) {
      created += attempt.get() ? 1 : 0;
    }
    assertThat(created).isEqualTo(limit);
    StoredResource maps = servers.getFirst().resource("configmaps");
    assertThat(storage.list(maps.prefix(), "", 0, 0).entries()).hasSize(limit);
    assertThat(used(one)).isEqualTo(JsonObject.of("configmaps", "" + limit));
    // If the other quota denies a write after this one was charged, the next recalculation releases
    // the charge.
    assertThat(Long.parseLong(used(two).string("count/configmaps", "0")))
        .isBetween((long) limit, 2L * each);
  }

  private static boolean created(Server server, String name) {
    try {
      server.create("configmaps", configMap(name));
      return true;
    } catch (StatusException e) {
      assertThat(e)
          .hasMessage(
              "configmaps \""
                  + name
                  + "\" is forbidden: exceeded quota: one, requested: configmaps=1, used:"
                  + " configmaps=25, limited: configmaps=25");
      return false;
    }
  }

  @Test
  void pvcEnteringQuotaScopeIsChargedInFull() throws Exception {
    JsonObject one = JsonObject.of("persistentvolumeclaims", "1");
    String key = quota("gold", one, JsonObject.of("persistentvolumeclaims", "0"));
    JsonObject gold =
        JsonObject.of(
            "scopeName", "VolumeAttributesClass", "operator", "In", "values", List.of("gold"));
    Storage.Entry entry = Objects.requireNonNull(storage.get(key).entry());
    JsonObject scoped = StorageCodec.decode(entry);
    scoped
        .ensureObject("spec")
        .put("scopeSelector", JsonObject.of("matchExpressions", List.of(gold)));
    storage.replace(key, StorageCodec.encode(scoped), entry.revision(), Storage.NO_TTL);
    Server server = server();
    for (String name : List.of("first", "second")) {
      server.create("persistentvolumeclaims", claim(name));
      bind(server, name);
    }
    assertThat(used(key).string("persistentvolumeclaims")).isEqualTo("0");
    changeClass(server, "first");
    assertThat(used(key).string("persistentvolumeclaims")).isEqualTo("1");
    changeClass(server, "first");
    assertThatThrownBy(() -> changeClass(server, "second"))
        .hasMessageContaining("exceeded quota: gold, requested: persistentvolumeclaims=1");
  }

  private static JsonObject claim(String name) {
    JsonObject requests = JsonObject.of("requests", JsonObject.of("storage", "1Gi"));
    return JsonObject.of(
        "kind",
        "PersistentVolumeClaim",
        "apiVersion",
        "v1",
        "metadata",
        JsonObject.of("name", name, "namespace", "here"),
        "spec",
        JsonObject.of("accessModes", List.of("ReadWriteOnce"), "resources", requests));
  }

  /** A PVC's class cannot change until it is bound. */
  private static void bind(Server server, String name) {
    ResourceCall call =
        ResourceCall.internal(server.resource("persistentvolumeclaims"), "here", name);
    server
        .writer()
        .guaranteedUpdate(
            call.ofSubresource("status"),
            old -> {
              old.ensureObject("status").put("phase", "Bound");
              return old;
            });
  }

  private static void changeClass(Server server, String name) {
    ResourceCall call =
        ResourceCall.internal(server.resource("persistentvolumeclaims"), "here", name);
    server
        .writer()
        .guaranteedUpdate(
            call,
            old -> {
              old.ensureObject("spec").put("volumeAttributesClassName", "gold");
              return old;
            });
  }

  @Test
  void denialsNameMissingResources() throws Exception {
    String key =
        quota("q", JsonObject.of("limits.cpu", "1", "pods", "5"), JsonObject.of("pods", "0"));
    Server server = server();
    JsonObject container = JsonObject.of("name", "a", "image", "i");
    JsonObject pod =
        JsonObject.of(
            "kind",
            "Pod",
            "apiVersion",
            "v1",
            "metadata",
            JsonObject.of("name", "p", "namespace", "here"),
            "spec",
            JsonObject.of("containers", List.of(container)));
    assertThatThrownBy(() -> server.create("pods", pod.deepCopy()))
        .hasMessage("pods \"p\" is forbidden: failed quota: q: must specify limits.cpu for: a");
    container.put("resources", JsonObject.of("limits", JsonObject.of("cpu", "2")));
    assertThatThrownBy(() -> server.create("pods", pod.deepCopy()))
        .hasMessage(
            "pods \"p\" is forbidden: status unknown for quota: q, resources: limits.cpu,pods");
    assertThat(used(key)).isEqualTo(JsonObject.of("pods", "0"));
    server.create("configmaps", configMap("free"));
  }
}
