package kontiki.e2e;

import static kontiki.e2e.BackupBucket.ACCESS;
import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.JoinCommand;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Packages;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Three control planes run the Debian package on their own kernels, and back up to S3 with a recent
 * restic. All are destroyed, and restored with the steps of the manual.
 */
@Tag("long")
class LostClusterTest {
  private static final int SLOW_SECONDS = 900;
  private static final List<String> PODS = List.of("writer-0", "writer-1", "writer-2");

  /** Each pod appends a line to "first" and then to "second", and checks them when it starts. */
  private static final String WRITERS =
      """
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: writer}
      spec:
        replicas: 3
        podManagementPolicy: Parallel
        selector: {matchLabels: {app: writer}}
        volumeClaimTemplates:
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
        template:
          metadata:
            labels: {app: writer}
            annotations: {backup.kontiki.io/max-pause: 2m}
          spec:
            terminationGracePeriodSeconds: 1
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: writer}}}
            containers:
            - name: main
              image: kontiki/kubia
              workingDir: /data
              volumeMounts: [{name: data, mountPath: /data}]
              command:
              - sh
              - -c
              - |
                [ -e fixed ] || head -c 5000000 /dev/urandom >fixed
                [ ! -e first ] || echo "first is ahead by $(($(wc -l <first) - $(wc -l <second)))"
                while sleep 0.2; do echo >>first; echo >>second; done
      """;

  @RegisterExtension
  final Testbed testbed =
      new Testbed(
          spec -> spec.name().equals("storage") ? new NamespaceHost(spec) : new GuestHost(spec));

  private Cluster cluster;
  private String destination;

  @Test
  @Timeout(value = 70, unit = TimeUnit.MINUTES)
  void allHostsAreLostAndRestoredAsTheManualSays() throws IOException {
    List<Host> lost = List.of("alpha", "beta", "gamma").stream().map(testbed::addHost).toList();
    destination = new BackupBucket(testbed.addHost("storage")).destination();
    start(lost);
    List<String> checksums = checksums();
    String secret = "get secret password -o jsonpath={.metadata.uid}/{.data.key}";
    String password = cluster.kubectl(secret).output();

    testbed.step("a control plane other than the first takes a backup");
    kontiki(lost.get(1), "backup configure --worker-env-file /var/lib/worker.env " + access())
        .succeeds();
    assertThat(kontiki(lost.get(1), "backup create").output().lines())
        .filteredOn(line -> line.contains("its pods were paused"))
        .hasSize(PODS.size());

    testbed.step("all hosts are destroyed");
    lost.forEach(Host::powerOff);
    List<Host> hosts = lost.stream().map(testbed::replaceHost).toList();
    hosts.parallelStream().forEach(LostClusterTest::install);
    Host beta = hosts.get(1);
    cluster = new Cluster(beta);

    testbed.step("the cluster is restored");
    kontiki(beta, "backup verify " + access()).succeeds("is intact");
    kontiki(beta, "backup ls " + access()).succeeds(" 3 +complete");
    kontiki(beta, "backup restore --yes " + access()).succeeds("The cluster is restored");
    restoreControlPlaneNode(hosts.get(0));
    restoreControlPlaneNode(hosts.get(2));
    within(SLOW_SECONDS, cluster::awaitThreeMembers);
    within(SLOW_SECONDS, () -> assertThat(checksums()).isEqualTo(checksums));
    PODS.forEach(pod -> cluster.kubectl("logs " + pod).succeeds("^first is ahead by [01]$"));
    assertThat(cluster.kubectl(secret).output()).isEqualTo(password);

    testbed.step("backups are resumed");
    beta.kontiki("status").succeeds("backup configure --resume");
    kontiki(beta, "backup configure --resume").succeeds();
    kontiki(hosts.get(0), "backup create").succeeds();
    hosts.forEach(
        host -> assertThat(host.kontiki("status").output()).doesNotContain("--resume", "Warning"));
  }

  private void start(List<Host> hosts) {
    hosts.parallelStream().forEach(LostClusterTest::install);
    testbed.step("three control planes start");
    cluster = new Cluster(hosts.getFirst());
    cluster.init();
    JoinCommand join = cluster.controlPlaneJoinCommand();
    hosts.stream().skip(1).forEach(host -> cluster.join(host, join));
    cluster.awaitThreeMembers();
    cluster.kubectl("create secret generic password --from-literal=key=s3cret").succeeds();
    cluster.apply(WRITERS);
    for (String pod : PODS) {
      within(SLOW_SECONDS, () -> cluster.kubectl("exec " + pod + " -- ls second").succeeds());
    }
  }

  private static void install(Host host) {
    ((GuestHost) host).install(Packages.debian());
    String restic = host.share(Path.of(LocalCommands.condaProgram("restic", "restic")));
    host.run("install", restic, "/usr/bin/restic").succeeds();
    BackupBucket.giveAccess(host);
  }

  private void restoreControlPlaneNode(Host host) {
    testbed.step(host.name() + " is restored");
    String restore = "backup restore --yes --node " + host.name() + " " + access();
    kontiki(host, restore).succeeds("join --control-plane --node-name " + host.name());
    cluster.kubectl("delete node " + host.name()).succeeds();
    cluster.join(host, cluster.controlPlaneJoinCommand());
    kontiki(host, restore).succeeds();
  }

  private List<String> checksums() {
    return PODS.stream()
        .map(pod -> cluster.kubectl("exec " + pod + " -- sha256sum fixed").output())
        .toList();
  }

  private String access() {
    return destination + ACCESS;
  }

  private static Result kontiki(Host host, String line) {
    List<String> command = LocalCommands.concat(List.of(host.launcher()), line.split(" "));
    return host.run(Duration.ofSeconds(SLOW_SECONDS), "", command);
  }
}
