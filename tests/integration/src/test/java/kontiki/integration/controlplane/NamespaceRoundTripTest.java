package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import kontiki.base.time.Poller;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.cli.snapshot.SnapshotDownloader;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.NodeTaskChannel;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.node.setup.maintenance.backup.restore.CopyStarter;
import kontiki.node.setup.maintenance.backup.restore.NamespaceContent;
import kontiki.node.setup.maintenance.backup.restore.NamespaceRestorer;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.network.PolicyDirection;
import kontiki.orchestrator.client.network.PolicyEvaluator;
import kontiki.orchestrator.client.network.PolicyPod;
import kontiki.orchestrator.client.network.Protocol;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Saves random namespaces in a datastore snapshot, and restores and copies them, with a real API
 * server and controllers. Each command is interrupted once at a random request. For a longer run,
 * set {@code -Dnamespaces=50}; {@code -Dseed} chooses the first.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class NamespaceRoundTripTest {
  /** A kubelet requests it for a pod's key, and that pod is not restored. The manual lists it. */
  private static final String NOT_GENERATED = "PodCertificateRequest";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String NODE = ClusterApi.NODES + "/n1";
  private static final String SCOPE =
      "{metadata: {annotations: {kontiki.io/network-policies: %s}}}";

  /** The node has no kubelet that could be asked for newer data. */
  private static final VolumeOptions FROM_BACKUP =
      new VolumeOptions(Map.of(), VolumeOptions.Choice.BACKUP, Set.of(), true);

  @TempDir private static Path directory;
  private static LoopbackControlPlane plane;
  private static ClusterSpec spec;
  private static ClusterApi api;
  private static NamespaceReader cluster;

  private final List<String> output = new ArrayList<>();
  private Random random = new Random(1);

  /** Stands for the end of the process that runs a command. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1;
  }

  private interface Command {
    List<String> run(BackupContext context) throws IOException;
  }

  @BeforeAll
  static void start() throws Exception {
    plane = new LoopbackControlPlane(directory, Optional.empty());
    spec = BackupTest.machine(directory, 1);
    plane.startApiServer();
    var _ =
        plane.startControllers(
            List.of(
                "--kube-api-qps=1000",
                "--kube-api-burst=1000",
                "--node-monitor-grace-period=1h",
                "--root-ca-file=" + plane.pki.caCertificate(CertificateSet.API_SERVER),
                "--service-account-private-key-file=" + plane.pki.serviceAccountKey()));
    api = new HttpClusterApi(plane.client);
    NamespaceGenerator.install(api);
    plane.node("n1", "");
    api.merge(NODE, NamespaceGenerator.yaml(SCOPE.formatted("enforced")));
    FederationCluster.await(
        "the CRDs",
        () ->
            NamespaceReader.discover(api)
                .resources()
                .keySet()
                .containsAll(Set.of("Database", "Queue")));
    cluster = NamespaceReader.discover(api);
  }

  @AfterAll
  static void stop() {
    plane.close();
  }

  static LongStream seeds() {
    long first = Long.getLong("seed", 1);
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

  /** Evaluates the copy's policies as a node does. An empty peer is outside the cluster. */
  private static boolean reaches(String copy, String peerNamespace, String address) {
    var policies = plane.client.resource(NetworkPolicy.class).inNamespace(copy);
    var peer =
        new PolicyEvaluator.Peer(
            address,
            peerNamespace.isEmpty() ? Optional.empty() : Optional.of(pod(peerNamespace, address)),
            Map.of(peerNamespace, Map.of("kubernetes.io/metadata.name", peerNamespace)),
            Optional.empty());
    List<PolicyEvaluator.Match> matches =
        new PolicyEvaluator(policies.listAll(ListOptions.ALL).items())
            .evaluate(PolicyDirection.EGRESS, pod(copy, "10.244.0.1"), peer, Protocol.TCP, 80);
    return matches.isEmpty() || matches.stream().anyMatch(PolicyEvaluator.Match::allows);
  }

  private static PolicyPod pod(String namespace, String address) {
    String yaml =
        "{metadata: {name: a, namespace: %1$s}, spec: {nodeName: n1}, status: {podIP: %2$s, podIPs: [{ip: %2$s}]}}"
            .formatted(namespace, address);
    return PolicyPod.of(LoopbackControlPlane.parse(Pod.class, yaml), IpFamily.IPV4).orElseThrow();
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
            TIMEOUT.dividedBy(6),
            () -> RestoreChecks.differences(expected, settled(namespace)).isEmpty());
    assertThat(RestoreChecks.differences(expected, settled(namespace))).as(what).isEmpty();
  }

  private static ClusterBackup.Content save() throws Exception {
    Path snapshot = Files.createTempDirectory(directory, "backup").resolve("store");
    try (KvClient store = EtcdMembership.client(List.of(plane.storeUrl()), plane.pki)) {
      SnapshotDownloader.download(store.channel(), snapshot, (_, _) -> {});
    }
    return new ClusterBackup.Content(spec, Map.of(), new byte[0], snapshot);
  }

  private static void delete(String... namespaces) throws InterruptedException {
    JsonObject noFinalizers = NamespaceGenerator.yaml("{metadata: {finalizers: null}}");
    for (String namespace : namespaces) {
      String path = ClusterApi.NAMESPACES + "/" + namespace;
      cluster
          .read(namespace)
          .forEach((key, object) -> {
            if (object
                .objectOrEmpty("metadata")
                .strings("finalizers")
                .contains(NamespaceGenerator.FINALIZER)) {
              api.merge(
                  key.equals("Namespace")
                      ? path
                      : cluster.collection(namespace, object) + "/" + NamespaceReader.name(object),
                  noFinalizers);
            }
          });
      api.delete(path, api.get(path).stringOrEmpty("metadata", "uid"));
    }
    for (String namespace : namespaces) {
      FederationCluster.await(
          "the deletion of " + namespace,
          () -> api.find(ClusterApi.NAMESPACES, namespace).isEmpty());
    }
  }

  private static Command restoring(ClusterBackup.Content backup, String source, String target) {
    return context ->
        new NamespaceRestorer(
                context,
                new BackupSource.FromFile(backup.store(), ""),
                NamespaceContent.read(backup, source),
                new NamespaceRestorer.Request(source, target, FROM_BACKUP))
            .run();
  }

  private void restore(ClusterBackup.Content backup, String source, String target)
      throws IOException {
    runInterrupted(80, restoring(backup, source, target));
  }

  /** Kills a command before one of its first requests, and runs it again. It must succeed. */
  private void runInterrupted(int requests, Command command) throws IOException {
    AtomicInteger remaining = new AtomicInteger(1 + random.nextInt(requests));
    ClusterApi interrupted =
        (ClusterApi)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterApi.class},
                (_, method, arguments) -> {
                  if (remaining.decrementAndGet() == 0) {
                    throw new Killed();
                  }
                  try {
                    return method.invoke(api, arguments);
                  } catch (InvocationTargetException failed) {
                    throw failed.getCause();
                  }
                });
    List<String> failures;
    try {
      failures = command.run(context(interrupted));
    } catch (Killed expected) {
      failures = command.run(context(api));
    }
    assertThat(failures).as("the failures of the command").isEmpty();
    assertThat(output).noneMatch(line -> line.startsWith("warning"));
  }

  private BackupContext context(ClusterApi server) {
    return new BackupContext(
        new LocalHost(),
        server,
        new NodeTaskChannel(spec, plane.client),
        spec.layout(),
        output::add);
  }

  private static void create(String namespace, String... objects) {
    api.create(
        ClusterApi.NAMESPACES,
        NamespaceGenerator.yaml("{metadata: {name: %s}}".formatted(namespace)));
    for (String text : objects) {
      JsonObject object = NamespaceGenerator.yaml(text);
      api.create(cluster.collection(namespace, object), object);
    }
  }

  private List<String> startCopy(String copy, String... permissions) throws IOException {
    return new CopyStarter(context(api), copy).run(List.of(permissions));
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

  private static void deleteObject(String namespace, JsonObject object) {
    api.delete(
        cluster.collection(namespace, object) + "/" + NamespaceReader.name(object),
        object.stringOrEmpty("metadata", "uid"));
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
}
