package kontiki.e2e;

import static kontiki.e2e.fixture.LocalCommands.resource;
import static kontiki.e2e.fixture.LocalCommands.words;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.kubeadm.KubeadmCluster;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows docs/migrate-kubeadm.md, while the workloads of kubeadm/objects.yaml run. */
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class KubeadmMigrationTest {
  private static final Path OBJECTS = resource("kubeadm/objects.yaml");
  private static final String WRITE_CHART =
      """
      mkdir -p /var/lib/chart/templates
      cd /var/lib/chart
      echo '{apiVersion: v2, name: chart, version: 1.0.0}' >Chart.yaml
      sed 's/role: agent/role: {{ .Values.role }}/; /^---/q' "$0" >templates/agent.yaml
      """;

  /** Kills the command while it writes the datastore, which polling from the test would miss. */
  private static final String KILL_MIGRATION =
      "\"$0\" migrate & until [ -e /var/lib/kontiki/store ]; do :; done; kill -9 $!";

  private static final String CHECKSUMS =
      "find /var/lib/etcd /etc/kubernetes -type f -exec sha256sum {} + | sort";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host alpha;
  private Host beta;
  private Path image;
  private KubeadmCluster old;
  private List<String> firstContainers;
  private List<String> firstTokens;

  @BeforeEach
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void startAKubeadmClusterWithWorkloads() {
    alpha = testbed.addHost("alpha");
    beta = testbed.addHost("beta");
    image = testbed.directory().resolve("app.tar");
    alpha.run(resource("images/text-image").toString(), image.toString(), "hello").succeeds();
    old = new KubeadmCluster(alpha, beta, image);

    testbed.step("workloads, custom resources and a Helm release are installed");
    alpha.run("mkdir", "/var/lib/volume").succeeds();
    old.kubectl("label --overwrite node alpha node-role.kubernetes.io/control-plane=").succeeds();
    // The custom resource is accepted once its CRD is established.
    Poll.within(60, () -> old.kubectl("apply --server-side -f", OBJECTS.toString()).succeeds());
    alpha.run("sh", "-ec", WRITE_CHART, OBJECTS.toString()).succeeds();
    helm("install --create-namespace", "first");
    old.kubectl("rollout status --timeout=120s deploy/web sts/db ds/agent").succeeds();
    old.kubectl("wait --for=condition=Complete job/once --timeout=60s").succeeds();
    String uid = old.kubectl("get deployment web -o jsonpath={.metadata.uid}").output();
    String owner = "{apiVersion: apps/v1, kind: Deployment, name: web, uid: '" + uid + "'}";
    old.kubectl("patch widget one --type merge -p", "metadata: {ownerReferences: [" + owner + "]}")
        .succeeds();
    inDatabase("sh -c", "echo precious >/data/file").succeeds();
    firstTokens =
        List.of(
            inDatabase("cat /var/run/secrets/kubernetes.io/serviceaccount/token").output(),
            old.kubectl("get secret legacy --template={{.data.token|base64decode}}").output());
    alpha.run("grep", "-qa", "k8s:enc:aesgcm", "/var/lib/etcd/member/snap/db").succeeds();
    firstContainers = old.containers();
    assertThat(firstContainers).hasSize(10);
  }

  @Test
  void aClusterIsMigratedRolledBackAndMigratedAgain() {
    testbed.step("migrate only checks a running cluster");
    alpha.kontiki("migrate --check").succeeds("objects can be migrated");
    alpha.kontiki("migrate").fails("still runs");
    assertThat(alpha.exists(Host.DATA_DIR)).isFalse();

    testbed.step("a migration is killed, and a second one reads the running etcd");
    old.stop("kube-controller-manager", "kube-scheduler");
    String kinds = old.kubectl("api-resources --verbs=watch -o name").output().replace('\n', ',');
    String dump = "kubectl get -A -o json --show-managed-fields " + kinds;
    old.shell(dump + " >/var/lib/before.json").succeeds();
    old.stop("kube-apiserver");
    String leases = "get --prefix /registry/masterleases/ -w fields";
    Poll.within(30, () -> old.etcdctl(leases).succeeds("\"Count\" : 0"));
    alpha.run("timeout", "60", "sh", "-c", KILL_MIGRATION, alpha.launcher()).succeeds();
    assertThat(alpha.exists(Host.DATA_DIR + "/cluster.json")).isFalse();
    alpha.kontiki("migrate --kubelet-insecure-tls").succeeds();
    old.stop("etcd");
    String checksums = alpha.shell(CHECKSUMS).succeeds("/etcd/member/", "/admin.conf").stdout();

    testbed.step("Kontiki's control plane has the same objects, and works with the old nodes");
    alpha.kontiki("init --yes").succeeds();
    helm("upgrade", "second");
    String compare =
        " | jq -rsf %s /var/lib/before.json -".formatted(resource("kubeadm/compare.jq"));
    testbed.step(old.shell(dump + compare).output());
    assertWorkloadsAreUndisturbed();
    old.kubectl("create service nodeport taken --tcp 80 --node-port 20080")
        .fails("already allocated");
    Poll.within(60, () -> old.kubectl("top nodes").succeeds("^beta +\\d+m"));
    alpha.kontiki("status").succeeds("apiserver +running");
    alpha.kontiki("pki verify").succeeds();

    testbed.step("reset leaves the old files as they were, and Kubernetes starts again");
    alpha.kontiki("reset --yes").succeeds();
    assertThat(alpha.shell(CHECKSUMS).succeeds().stdout()).isEqualTo(checksums);
    old.startControlPlane();
    for (Host node : List.of(alpha, beta)) {
      old.stopAgents(node);
      old.startAgents(node);
    }
    helm("upgrade", "third");
    assertWorkloadsAreUndisturbed();
    migrateFromASnapshot();
  }

  @Test
  void aMigratedClusterIsMaintainedAndItsNodesAreReplaced() {
    migrateFromASnapshot();
    alpha.kontiki("init --apiserver-arg kubeadm-kubelet-insecure-tls=true").succeeds();
    alpha.kontiki("migrate node").fails("port 10250 is in use");

    testbed.step("the control plane is backed up, restored, stopped and started");
    alpha.write("/var/lib/passphrase", "a passphrase\n");
    alpha.kontiki("backup create /var/lib/backup --passphrase-file /var/lib/passphrase").succeeds();
    alpha.kontiki("reset --yes").succeeds();
    alpha
        .kontiki("backup restore /var/lib/backup --passphrase-file /var/lib/passphrase")
        .succeeds();
    alpha.kontiki("down --keep-data").succeeds();
    alpha.kontiki("up --yes").succeeds();
    assertWorkloadsAreUndisturbed();
    alpha.kontiki("secrets rotate").succeeds();

    testbed.step("a second control plane joins, reaches an old kubelet, and leaves");
    Host gamma = testbed.addHost("gamma");
    var cluster = new Cluster(alpha, gamma);
    cluster.join(gamma, cluster.controlPlaneJoinCommand());
    String server = "--server=https://" + gamma.address() + ":6443";
    Poll.within(60, () -> old.kubectl("logs db-0", server).succeeds("^hello$"));
    cluster.reset(gamma);

    testbed.step("the worker is replaced with join");
    old.removeNode(beta);
    old.kubectl("delete node beta").succeeds();
    cluster.join(beta, cluster.workerJoinCommand());
    beta.kontiki("image load", image.toString()).succeeds();
    assertPodsOnBothNodesReachTheService();

    testbed.step("migrate node replaces the control plane's kubelet");
    old.removeNode(alpha);
    alpha.kontiki("migrate node").succeeds();
    alpha.kontiki("image load", image.toString()).succeeds();
    old.kubectl("uncordon alpha").succeeds();
    Poll.within(120, () -> inDatabase("cat /data/file").succeeds("^precious$"));

    testbed.step("the settings for kubeadm's nodes are removed");
    alpha
        .kontiki(
            "init --apiserver-arg=kubeadm-nodes-before-",
            "--apiserver-arg=kubeadm-kubelet-insecure-tls-",
            "--controllers-arg=node-disk-class-")
        .succeeds();
    assertPodsOnBothNodesReachTheService();
    Poll.within(60, () -> alpha.kontiki("status --network").succeeds());
  }

  private void migrateFromASnapshot() {
    testbed.step("a migration reads a snapshot, and by default trusts no self-signed kubelet");
    old.stop("kube-controller-manager", "kube-scheduler", "kube-apiserver");
    old.etcdctl("snapshot save /var/lib/snapshot.db").succeeds();
    old.stop("etcd");
    alpha.kontiki("migrate --snapshot /var/lib/snapshot.db").succeeds();
    alpha.kontiki("init --yes").succeeds();
    old.kubectl("logs db-0").fails("certificate|SSL|TLS");
  }

  /** Gives the release's pods this label, and waits until both nodes run such pods. */
  private void helm(String verb, String role) {
    old.shell("helm " + verb + " app /var/lib/chart -n release --set role=" + role).succeeds();
    old.kubectl("-n release rollout status daemonset/agent --timeout=280s").succeeds();
    old.kubectl("-n release wait --for=condition=Ready pod -l role=" + role).succeeds();
  }

  private void assertWorkloadsAreUndisturbed() {
    assertThat(old.containers()).isEqualTo(firstContainers);
    inDatabase("cat /data/file").succeeds("^precious$");
    old.kubectl("logs db-0").succeeds("^hello$");
    // The old tokens read a Secret through the API server's Service, as a pod would.
    String curl = "curl -sSf -m5 --noproxy * --cacert /var/lib/ca.crt --oauth2-bearer";
    String url = "https://10.96.0.1/api/v1/namespaces/default/secrets/password";
    for (String token : firstTokens) {
      Poll.within(180, () -> beta.run(words(curl, token, url)).succeeds("czNjcmV0"));
    }
    assertPodsOnBothNodesReachTheService();
  }

  private void assertPodsOnBothNodesReachTheService() {
    String request =
        """
        kubectl exec "$(kubectl get pods -o name -l app=agent --field-selector spec.nodeName=$node)" -- \\
          /busybox timeout 3 /busybox wget -qO- http://10.96.0.80/text
        """;
    for (String node : List.of("alpha", "beta")) {
      Poll.within(120, () -> old.shell("node=" + node + "\n" + request).succeeds("^hello$"));
    }
  }

  private Result inDatabase(String line, String... more) {
    return old.kubectl("exec db-0 -- /busybox " + line, more);
  }
}
