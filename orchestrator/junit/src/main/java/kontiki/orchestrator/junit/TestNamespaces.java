package kontiki.orchestrator.junit;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Discovery;
import kontiki.orchestrator.client.ResourceRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes the namespaces of tests. It deletes their content itself, because the
 * namespace controller may not run, and would wait forever for pods without a kubelet and for
 * finalizers whose operator has stopped. Thread-safe.
 */
final class TestNamespaces {
  /** How long a running operator gets to remove its finalizers. */
  private static final Duration FINALIZER_TIMEOUT = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(TestNamespaces.class);
  private static final String NAMESPACES = "/api/v1/namespaces";
  private static final int MAX_PREFIX_LENGTH = 48;

  private final AdminClient client;
  private final AtomicInteger created = new AtomicInteger();

  TestNamespaces(AdminClient client) {
    this.client = client;
  }

  /** Creates a namespace with its default ServiceAccount, without which pods are rejected. */
  String create(String testMethod) {
    String name = prefix(testMethod) + created.incrementAndGet();
    client.send("POST", NAMESPACES, object("Namespace", name));
    String accounts = NAMESPACES + "/" + name + "/serviceaccounts";
    client.sendUnlessRaced("POST", accounts, object("ServiceAccount", "default"));
    return name;
  }

  /** Converts {@code createsPod} to {@code test-creates-pod-}. */
  private static String prefix(String testMethod) {
    String words =
        ("test-" + testMethod).replaceAll("([a-z])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
    return (words.substring(0, Math.min(words.length(), MAX_PREFIX_LENGTH)) + "-")
        .replaceAll("[^a-z0-9]+", "-");
  }

  private static JsonObject object(String kind, String name) {
    return JsonObject.of("apiVersion", "v1", "kind", kind, "metadata", JsonObject.of("name", name));
  }

  /** Returns when the namespace and all objects in it are gone. */
  void delete(String name) throws InterruptedException {
    client.sendUnlessRaced("DELETE", NAMESPACES + "/" + name, new JsonObject());
    List<ResourceRef> resources =
        Discovery.distinct(Discovery.all(client.api())).stream()
            .filter(served -> served.ref().namespaced())
            .filter(served -> served.verbs().containsAll(List.of("list", "delete")))
            .map(Discovery.Served::ref)
            .toList();
    if (!Poller.until(FINALIZER_TIMEOUT, () -> tryDelete(name, resources, false))
        && !Poller.until(RunningCluster.TIMEOUT, () -> tryDelete(name, resources, true))) {
      throw new IllegalStateException(
          "cannot delete the namespace "
              + name
              + ": check whether a webhook restores its finalizers");
    }
  }

  private boolean tryDelete(String name, List<ResourceRef> resources, boolean force) {
    boolean isEmpty = true;
    for (ResourceRef resource : resources) {
      Optional<JsonObject> list = client.find(resource.path(name, null, null));
      for (JsonObject item : list.map(found -> found.objects("items")).orElse(List.of())) {
        JsonObject metadata = item.ensureObject("metadata");
        String path = resource.path(name, metadata.string("name", ""), null);
        client.sendUnlessRaced(
            "DELETE",
            path,
            JsonObject.of("gracePeriodSeconds", 0L, "propagationPolicy", "Background"));
        if (force) {
          removeFinalizers(path, metadata);
        }
        isEmpty = false;
      }
    }
    return isEmpty && tryFinalize(NAMESPACES + "/" + name, force);
  }

  private boolean tryFinalize(String path, boolean force) {
    Optional<JsonObject> found = client.find(path);
    found.ifPresent(namespace -> {
      namespace.ensureObject("spec").remove("finalizers");
      client.sendUnlessRaced("PUT", path + "/finalize", namespace);
      if (force) {
        removeFinalizers(path, namespace.ensureObject("metadata"));
      }
    });
    return client.find(path).isEmpty();
  }

  private void removeFinalizers(String path, JsonObject metadata) {
    List<String> finalizers = metadata.strings("finalizers");
    if (!finalizers.isEmpty()) {
      LOG.warn("removing finalizers after the test: object={} finalizers={}", path, finalizers);
      JsonObject patch = JsonObject.of("metadata", JsonObject.of("finalizers", null));
      client.sendUnlessRaced("PATCH", path, patch);
    }
  }
}
