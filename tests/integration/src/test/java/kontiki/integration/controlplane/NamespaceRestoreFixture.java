package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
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
import kontiki.orchestrator.objects.network.PolicyDirection;
import kontiki.orchestrator.objects.network.PolicyEvaluator;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.Protocol;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * A control plane with one node that has no kubelet, and the means to save, restore and start its
 * namespaces.
 */
abstract class NamespaceRestoreFixture {
  static final String NODE = ClusterApi.NODES + "/n1";
  static final String SCOPE = "{metadata: {annotations: {kontiki.io/network-policies: %s}}}";

  /** The node has no kubelet that could be asked for newer data. */
  static final VolumeOptions FROM_BACKUP =
      new VolumeOptions(Map.of(), VolumeOptions.Choice.BACKUP, Set.of(), true);

  @TempDir static Path directory;
  static LoopbackControlPlane plane;
  private static ClusterSpec spec;
  static ClusterApi api;
  static NamespaceReader cluster;

  final List<String> output = new ArrayList<>();
  Random random = new Random(1);

  /** Stands for the end of the process that runs a command. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1;
  }

  interface Command {
    List<String> run(BackupContext context) throws IOException;
  }

  @BeforeAll
  static void start() throws Exception {
    plane = new LoopbackControlPlane(directory, Optional.empty());
    spec = BackupTest.machine(directory, 1);
    spec.write(spec.layout().spec());
    Files.createSymbolicLink(spec.layout().pki(), plane.pki.root());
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

  /** Evaluates the copy's policies as a node does. An empty peer is outside the cluster. */
  static boolean reaches(String copy, String peerNamespace, String address) {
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

  static ClusterBackup.Content save() throws Exception {
    Path backup = Files.createTempDirectory(directory, "backup");
    ClusterBackup.export(spec, List.of(plane.storeUrl()), backup);
    return ClusterBackup.readExported(backup);
  }

  static void delete(String... namespaces) throws InterruptedException {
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

  static Command restoring(ClusterBackup.Content backup, String source, String target) {
    return context ->
        new NamespaceRestorer(
                context,
                new BackupSource.FromFile(backup.store(), ""),
                NamespaceContent.read(backup, source),
                new NamespaceRestorer.Request(source, target, FROM_BACKUP))
            .run();
  }

  void restore(ClusterBackup.Content backup, String source, String target) throws IOException {
    runInterrupted(80, restoring(backup, source, target));
  }

  /** Kills a command before one of its first requests, and runs it again. It must succeed. */
  void runInterrupted(int requests, Command command) throws IOException {
    AtomicInteger remaining = new AtomicInteger(1 + random.nextInt(requests));
    ClusterApi interrupted =
        intercepted(_ -> {
          if (remaining.decrementAndGet() == 0) {
            throw new Killed();
          }
        });
    List<String> failures;
    try {
      failures = command.run(context(interrupted));
    } catch (Killed expected) {
      failures = command.run(context(api));
    }
    assertThat(failures).as("the failures of the command").isEmpty();
    assertThat(output).filteredOn(line -> line.startsWith("warning")).isEmpty();
  }

  /** Returns a client that first passes the path of each request to an action. */
  static ClusterApi intercepted(Consumer<String> action) {
    return (ClusterApi)
        Proxy.newProxyInstance(
            ClusterApi.class.getClassLoader(),
            new Class<?>[] {ClusterApi.class},
            (_, method, arguments) -> {
              action.accept((String) arguments[0]);
              try {
                return method.invoke(api, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
  }

  BackupContext context(ClusterApi server) {
    return new BackupContext(
        new LocalHost(),
        server,
        new NodeTaskChannel(spec, plane.client),
        spec.layout(),
        output::add);
  }

  static void create(String namespace, String... objects) {
    api.create(
        ClusterApi.NAMESPACES,
        NamespaceGenerator.yaml("{metadata: {name: %s}}".formatted(namespace)));
    for (String text : objects) {
      JsonObject object = NamespaceGenerator.yaml(text);
      api.create(cluster.collection(namespace, object), object);
    }
  }

  List<String> startCopy(String copy, String... permissions) throws IOException {
    return new CopyStarter(context(api), copy).run(List.of(permissions));
  }

  static void deleteObject(String namespace, JsonObject object) {
    api.delete(
        cluster.collection(namespace, object) + "/" + NamespaceReader.name(object),
        object.stringOrEmpty("metadata", "uid"));
  }
}
