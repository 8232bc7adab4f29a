package kontiki.orchestrator.apiserver;

import static kontiki.orchestrator.apiserver.TenantFixture.read;
import static kontiki.orchestrator.apiserver.TenantFixture.secrets;
import static kontiki.orchestrator.apiserver.TenantFixture.values;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Creates, changes, deletes and recreates namespaces at random, and compares what their owners read
 * with a model. One API server writes, and a second one, which is restarted, serves the reads.
 */
class NamespaceHistoryModelTest {
  private static final int STEPS = 150;

  /** One name is a prefix of the other. */
  private static final List<String> NAMES = List.of("shop", "shop-2");

  private final Storage storage = new MemoryStorage();
  private final List<Change> log = new ArrayList<>();
  private final Map<String, Tenant> current = new HashMap<>();
  private final List<OpenWatch> watches = new ArrayList<>();

  @TempDir Path directory;
  private Random random;
  private TestApiServer writer;
  private TenantFixture tenants;
  private TestApiServer reader;
  private TestClient client;

  /** The reader's watch cache has all changes after this revision. */
  private long readerStarted;

  private record Tenant(String namespace, String owner, long created) {}

  private record Change(long revision, Tenant tenant, String type, String name, String value) {}

  private record OpenWatch(Tenant tenant, long from, Stream<JsonObject> events) {}

  @AfterEach
  void stop() {
    client.close();
    reader.close();
    tenants.admin().close();
    writer.close();
  }

  @Test
  void ownersReadAllOfTheirOwnPastAndNothingElse() throws Exception {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    random = new Random(seed);
    PkiDirectory pki = EtcdProcess.createPki(directory);
    writer = TestApiServer.start(directory, pki, storage);
    tenants = new TenantFixture(new TestClient(writer));
    startReader();
    for (int step = 1; step <= STEPS; step++) {
      change(NAMES.get(random.nextInt(NAMES.size())), step);
      client.awaitCaches();
      for (String name : NAMES) {
        if (current.containsKey(name)) {
          checkList(current.get(name), randomRevision(current.get(name)));
          checkWatch(current.get(name), randomRevision(current.get(name)));
        }
      }
      if (step % (STEPS / 3) == 0) {
        checkOpenWatches(step);
        client.close();
        reader.close();
        startReader();
      }
    }
  }

  private void startReader() throws Exception {
    // A server closes its storage, which would stop the writer's watch too.
    Storage shared =
        (Storage)
            Proxy.newProxyInstance(
                Storage.class.getClassLoader(),
                new Class<?>[] {Storage.class},
                (_, method, arguments) ->
                    method.getName().equals("close") ? null : method.invoke(storage, arguments));
    reader = TestApiServer.start(directory, writer.pki(), shared);
    client = new TestClient(reader);
    readerStarted = storage.currentRevision();
  }

  private void change(String namespace, int step) throws Exception {
    Tenant tenant = current.get(namespace);
    int choice = random.nextInt(10);
    if (tenant == null) {
      create(namespace, step);
    } else if (choice < 2) {
      deleteSecrets(tenant);
      tenants.delete(namespace);
      current.remove(namespace);
    } else if (choice < 3) {
      deleteSecrets(tenant);
    } else if (choice < 4) {
      String patch = "{'metadata':{'labels':{'step':'" + step + "'}}}";
      tenants.admin().patch("/api/v1/namespaces/" + namespace, "merge-patch", patch).ok();
    } else if (choice < 6) {
      long from = storage.currentRevision();
      watches.add(new OpenWatch(tenant, from, watch(tenant, from)));
    } else {
      write(tenant, "secret-" + random.nextInt(3), step);
    }
  }

  private void create(String namespace, int step) throws Exception {
    String owner = "user-" + step;
    current.put(namespace, new Tenant(namespace, owner, tenants.create(namespace, owner)));
  }

  private void write(Tenant tenant, String name, int step) throws Exception {
    String type = stateAt(tenant, Long.MAX_VALUE).containsKey(name) ? "MODIFIED" : "ADDED";
    String value = tenant.owner() + "." + step;
    log.add(new Change(tenants.write(tenant.namespace(), name, value), tenant, type, name, value));
  }

  private void deleteSecrets(Tenant tenant) throws Exception {
    for (var secret : stateAt(tenant, Long.MAX_VALUE).entrySet()) {
      long before = storage.currentRevision();
      String key = "/registry/core/secrets/" + tenant.namespace() + "/" + secret.getKey();
      tenants.admin().delete(secrets(tenant.namespace()) + "/" + secret.getKey()).ok();
      // The response has no revision, and the servers' own writes can come in between.
      long revision = before + 1;
      while (!storage.list(key, "", 0, revision).entries().isEmpty()) {
        revision++;
      }
      log.add(new Change(revision, tenant, "DELETED", secret.getKey(), secret.getValue()));
    }
  }

  private Map<String, String> stateAt(Tenant tenant, long revision) {
    Map<String, String> state = new TreeMap<>();
    for (Change change : log) {
      if (change.tenant().equals(tenant) && change.revision() <= revision) {
        state.compute(
            change.name(), (_, _) -> change.type().equals("DELETED") ? null : change.value());
      }
    }
    return state;
  }

  private List<String> eventsAfter(Tenant tenant, long revision) {
    return log.stream()
        .filter(change -> change.tenant().equals(tenant) && change.revision() > revision)
        .map(change -> change.type() + " " + change.value())
        .toList();
  }

  /** Most revisions are near the namespace's creation. */
  private long randomRevision(Tenant tenant) {
    long now = storage.currentRevision();
    return random.nextInt(4) == 0
        ? random.nextLong(1, now + 1)
        : Math.min(now, tenant.created() + random.nextInt(-15, 8));
  }

  private void checkList(Tenant tenant, long revision) throws Exception {
    TestClient owner = client.as(tenant.owner());
    String path = secrets(tenant.namespace()) + "?limit=1";
    TestClient.Response first = owner.get(path + "&resourceVersion=" + revision);
    if (revision < tenant.created()) {
      first.rejected(410);
      return;
    }
    JsonObject page = first.ok();
    List<String> found = new ArrayList<>(values(page));
    while (!page.stringOrEmpty("metadata", "continue").isEmpty()) {
      page = owner.get(path + "&continue=" + page.stringAt("metadata", "continue")).ok();
      found.addAll(values(page));
    }
    assertThat(found).containsExactlyElementsOf(stateAt(tenant, revision).values());
  }

  private Stream<JsonObject> watch(Tenant tenant, long from) throws Exception {
    return client
        .as(tenant.owner())
        .openWatch(secrets(tenant.namespace()) + "?watch=true&resourceVersion=" + from);
  }

  private void checkWatch(Tenant tenant, long from) throws Exception {
    boolean passesEarlierNamespace =
        log.stream()
            .filter(change -> change.tenant().namespace().equals(tenant.namespace()))
            .anyMatch(change -> change.revision() > from && !change.tenant().equals(tenant));
    List<String> expected =
        passesEarlierNamespace ? List.of("ERROR 410") : eventsAfter(tenant, from);
    List<String> found = read(watch(tenant, from), expected.size());
    if (from >= readerStarted || !found.equals(List.of("ERROR 410"))) {
      assertThat(found).as("%s from %d", tenant, from).isEqualTo(expected);
    }
  }

  /** The watch of a deleted namespace closes at the first change in a later one. */
  private void checkOpenWatches(int step) throws Exception {
    for (String name : NAMES) {
      if (!current.containsKey(name)) {
        create(name, step);
      }
      write(current.get(name), "last", step);
    }
    for (OpenWatch watch : watches) {
      List<String> expected = eventsAfter(watch.tenant(), watch.from());
      int extra = current.containsValue(watch.tenant()) ? 0 : 1;
      assertThat(read(watch.events(), expected.size() + extra)).isEqualTo(expected);
    }
    watches.clear();
  }
}
