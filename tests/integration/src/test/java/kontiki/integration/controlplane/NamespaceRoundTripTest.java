package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import kontiki.base.time.Poller;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.CopyStarter;
import kontiki.node.setup.maintenance.backup.restore.NamespaceContent;
import kontiki.node.setup.maintenance.backup.restore.NamespaceRestorer;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Saves random namespaces in a datastore snapshot, and restores and copies them, with a real API
 * server and controllers. Each command is interrupted once at a random request. For a longer run,
 * set {@code -Dnamespaces=50}; {@code -Dseed} chooses the first.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class NamespaceRoundTripTest extends NamespaceRestoreFixture {
  /** A kubelet requests it for a pod's key, and that pod is not restored. The manual lists it. */
  private static final String NOT_GENERATED = "PodCertificateRequest";

  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  static LongStream seeds() {
    // The default seed generates a pod in the host's network, among others.
    long first = Long.getLong("seed", 20_270_110);
    return LongStream.range(first, first + Integer.getInteger("namespaces", 1));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aRestoreEqualsTheOriginalAndACopySharesNothingWithIt(long seed) throws Exception {
    random = new Random(seed);
    String shop = "shop-" + seed;
    String copy = "staging-" + seed;
    String second = "second-" + seed;
    Set<String> kinds = new TreeSet<>(new NamespaceGenerator(cluster, random, shop).generate());
    kinds.add(NOT_GENERATED);
    assertThat(kinds)
        .as("the kinds in restore/namespace.yaml")
        .isEqualTo(cluster.resources().keySet());
    SortedMap<String, JsonObject> original = settled(shop);
    ClusterBackup.Content backup = save();

    restore(backup, shop, copy);
    assertStoppedCopy(copy, shop);
    ClusterBackup.Content backupOfCopy = save();
    restore(backupOfCopy, copy, second);
    assertStoppedCopy(second, shop + "|" + copy);
    assertStarts(second, shop + "|" + copy, original);
    assertEqual("the original, beside its copies", original, shop);

    delete(shop, copy);
    restore(backup, shop, shop);
    assertThat(output.getLast()).matches("restored (\\d+) of \\1 objects");
    assertEqual("the restored namespace", original, shop);
    assertNoJobRunsAgain(shop);

    restore(backupOfCopy, copy, copy);
    assertStoppedCopy(copy, shop);
    assertStarts(copy, shop, original);
    assertAllowsEverything(copy, original);
    assertEqual("the original, beside a copy with all permissions", original, shop);
  }

  private void assertStoppedCopy(String copy, String original) {
    SortedMap<String, JsonObject> objects = cluster.read(copy);
    RestoreChecks.assertStopped(objects);
    RestoreChecks.assertSharesNothing(objects, original);
    assertThat(objects.get("ServiceAccount/default").objects("imagePullSecrets"))
        .as("the pull Secrets of the copy's default ServiceAccount")
        .isNotEmpty();
  }

  private void assertStarts(String copy, String originalName, Map<String, JsonObject> original)
      throws Exception {
    runInterrupted(20, context -> new CopyStarter(context, copy).run(List.of()));
    SortedMap<String, JsonObject> objects = settled(copy);
    original.forEach((key, object) -> {
      boolean usesHost = object.toString().matches(".*(hostNetwork|hostPath|nfs|csi|privileged).*");
      if (key.matches("(Pod/bare|Deployment|StatefulSet|DaemonSet|Job|CronJob).*") && !usesHost) {
        assertThat(objects).as("the started copy").containsKey(key);
      } else if (key.startsWith("ResourceQuota/")) {
        assertThat(objects.get(key).get("spec")).as(key).isEqualTo(object.get("spec"));
      }
    });
    SortedMap<String, JsonObject> all = cluster.read(copy);
    RestoreChecks.assertSharesNothing(all, originalName);
    assertNoJobRunsAgain(copy);
    assertThat(reaches(copy, copy, "10.244.0.2")).as("traffic inside the copy").isTrue();
    assertThat(reaches(copy, "other", "10.244.0.2")).as("traffic to another namespace").isFalse();
    assertThat(reaches(copy, "", "192.0.2.9")).as("traffic out of the cluster").isFalse();
  }

  private void assertAllowsEverything(String copy, Map<String, JsonObject> original)
      throws Exception {
    // Since the start, the quotas apply in full, and could refuse a Deployment that was held back.
    String quotas = ClusterApi.in(copy, "resourcequotas");
    JsonObject noLimit = NamespaceGenerator.yaml("{spec: {hard: {count/deployments.apps: null}}}");
    api.list(quotas)
        .forEach(quota -> api.merge(quotas + "/" + NamespaceReader.name(quota), noLimit));
    FederationCluster.await(
        "the quotas",
        () ->
            api.list(
                    quotas,
                    "",
                    quota -> quota.at("status", "hard", "count/deployments.apps") != null)
                .isEmpty());
    runInterrupted(20, context -> new CopyStarter(context, copy).run(List.of("all")));
    SortedMap<String, JsonObject> objects = settled(copy);
    original.forEach((key, object) -> {
      if (key.matches(".*/[a-z-]+-\\d")) {
        assertThat(objects).as("the copy with all permissions").containsKey(key);
        for (String path : List.of("spec type", "spec egress", "status", "metadata labels")) {
          assertThat(objects.get(key).at(path.split(" ", -1)) == null)
              .as("whether %s lacks %s", key, path)
              .isEqualTo(object.at(path.split(" ", -1)) == null);
        }
      }
    });
    assertThat(objects).doesNotContainKey("NetworkPolicy/kontiki-copy");
    assertThat(objects.get("Service/public-0").at("spec", "type")).isEqualTo("LoadBalancer");
    assertThat(objects.get("Namespace").at("metadata", "labels", "tier")).isEqualTo("prod");
  }

  private static void assertNoJobRunsAgain(String namespace) {
    assertThat(api.list(ClusterApi.in(namespace, "pods")))
        .map(NamespaceReader::name)
        .as("the pods of finished Jobs")
        .noneMatch(name -> name.startsWith("finished"));
  }

  /** Returns a namespace's comparable objects, once its controllers have done their work. */
  private static SortedMap<String, JsonObject> settled(String namespace) throws Exception {
    List<SortedMap<String, JsonObject>> reads = new ArrayList<>(List.of(new TreeMap<>()));
    FederationCluster.await(
        "the controllers of " + namespace,
        () -> {
          SortedMap<String, JsonObject> before = reads.getFirst();
          SortedMap<String, JsonObject> objects = cluster.read(namespace);
          reads.set(0, RestoreChecks.comparable(objects));
          return before.equals(reads.getFirst())
              && objects.values().stream().allMatch(NamespaceRoundTripTest::isObserved);
        });
    return reads.getFirst();
  }

  private static boolean isObserved(JsonObject object) {
    String kind = object.string("kind", "");
    if (kind.equals("Deployment")) {
      return object.at("status", "updatedReplicas") != null
          && object.at("metadata", "generation").equals(object.at("status", "observedGeneration"));
    }
    return kind.matches("StatefulSet|DaemonSet|ReplicaSet")
        ? object.at("metadata", "generation").equals(object.at("status", "observedGeneration"))
        : !object.string("type", "").endsWith("account-token")
            || object.at("data", "token") != null;
  }

  private static void assertEqual(String what, Map<String, JsonObject> expected, String namespace)
      throws Exception {
    var _ =
        Poller.until(
            TIMEOUT, () -> RestoreChecks.differences(expected, settled(namespace)).isEmpty());
    assertThat(RestoreChecks.differences(expected, settled(namespace))).as(what).isEmpty();
  }

  @Test
  void aCopyStartsOnlyWhatIsAllowedAndOnlyWhileItIsIsolated() throws Exception {
    String queue = "{apiVersion: example.com/v1, kind: Queue, metadata: {name: %s}}";
    create("blog", queue.formatted("a"), queue.formatted("b"));
    restore(save(), "blog", "draft");
    assertThat(output)
        .contains(
            "held back until --allow queues.example.com/a: its controller may act outside the"
                + " copy");

    assertThatThrownBy(() -> startCopy("blog")).hasMessageContaining("is not a copy");
    assertThatThrownBy(() -> startCopy("absent")).hasMessage("there is no namespace absent");
    for (String permission : List.of("", "queues", "queues.example.com/c")) {
      assertThatThrownBy(() -> startCopy("draft", permission))
          .hasMessageEndingWith("--allow takes all, network, queues.example.com");
    }
    api.merge(NODE, NamespaceGenerator.yaml(SCOPE.formatted("partial")));
    try {
      assertThatThrownBy(() -> startCopy("draft", "queues.example.com"))
          .hasMessageContaining("node n1 does not report that it enforces NetworkPolicies");
    } finally {
      api.merge(NODE, NamespaceGenerator.yaml(SCOPE.formatted("enforced")));
    }
    RestoreChecks.assertStopped(cluster.read("draft"));

    assertThat(startCopy("draft", "queues.example.com/a")).isEmpty();
    SortedMap<String, JsonObject> objects = cluster.read("draft");
    assertThat(objects).containsKey("Queue/a").doesNotContainKey("Queue/b");
    deleteObject("draft", objects.get("Queue/a"));
    deleteObject("draft", objects.get("NetworkPolicy/kontiki-copy"));
    assertThat(startCopy("draft")).isEmpty();
    assertThat(cluster.read("draft"))
        .containsKey("NetworkPolicy/kontiki-copy")
        .doesNotContainKey("Queue/a");
    assertThat(startCopy("draft", "network")).isEmpty();
    assertThat(reaches("draft", "", "192.0.2.9")).isTrue();

    JsonObject held = objects.get(objects.tailMap("Secret/kontiki-copy").firstKey());
    deleteObject("draft", held);
    held.put("metadata", JsonObject.of("name", NamespaceReader.name(held)));
    api.create(ClusterApi.in("draft", "secrets"), held.put("data", JsonObject.of("part", "AAAA")));
    assertThatThrownBy(() -> startCopy("draft", "all")).hasMessageContaining("changed or deleted");
  }

  @Test
  void aRestoreReportsTakenPortsAndDroppedFieldsAndKeepsLaterEdits() throws Exception {
    String service =
        "{kind: Service, metadata: {name: web}, spec: {type: NodePort, ports: [{port: 80, nodePort:"
            + " 30007}]}}";
    create("wiki", service, "{kind: ConfigMap, metadata: {name: settings}, data: {a: old}}");
    ClusterBackup.Content backup = save();
    NamespaceContent content = NamespaceContent.read(backup, "wiki");
    // As if the backup's cluster had known another field.
    content.objects().stream()
        .filter(stored -> stored.resource().equals("services"))
        .forEach(stored -> stored.object().objectOrEmpty("spec").put("unknown", "a"));
    delete("wiki");
    create("taker", service);
    Command command =
        context ->
            new NamespaceRestorer(
                    context,
                    new BackupSource.FromFile(backup.store(), ""),
                    content,
                    new NamespaceRestorer.Request("wiki", "wiki", FROM_BACKUP))
                .run();

    assertThat(command.run(context(api)))
        .singleElement()
        .asString()
        .contains("dropped spec.unknown");
    String settings = ClusterApi.in("wiki", "configmaps") + "/settings";
    api.merge(settings, NamespaceGenerator.yaml("{data: {a: new}}"));
    assertThat(command.run(context(api))).as("the failures of a second run").hasSize(1);
    assertThat(restoring(backup, "wiki", "wiki").run(context(api))).isEmpty();

    assertThat(api.get(settings).at("data", "a")).isEqualTo("new");
    assertThat(output).anyMatch(line -> line.contains("services/web has new values in spec.ports"));
  }

  @Test
  void aDefaultObjectWhoseRequestFailedIsReplacedByTheNextRun() throws Exception {
    create("news");
    String accounts = ClusterApi.in("news", "serviceaccounts");
    api.apply(
        accounts,
        NamespaceGenerator.yaml(
            "{apiVersion: v1, kind: ServiceAccount, metadata: {name: default},"
                + " automountServiceAccountToken: false}"));
    Command command = restoring(save(), "news", "preview");
    ClusterApi failing =
        intercepted(path -> {
          if (path.contains("/serviceaccounts")) {
            throw new ApiException(503, ApiException.UNREACHABLE, "unreachable");
          }
        });

    assertThat(command.run(context(failing))).contains("serviceaccounts/default: unreachable");
    assertThatThrownBy(() -> startCopy("preview")).hasMessageContaining("is not finished");
    FederationCluster.await(
        "the controller's ServiceAccount",
        () -> cluster.read("preview").containsKey("ServiceAccount/default"));
    assertThat(command.run(context(api))).isEmpty();

    assertThat(
            cluster
                .read("preview")
                .get("ServiceAccount/default")
                .get("automountServiceAccountToken"))
        .isEqualTo(false);
  }
}
