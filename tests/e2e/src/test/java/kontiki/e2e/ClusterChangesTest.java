package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes, the gateway and users are added to running clusters, whose pods keep running. */
@Tag("long")
class ClusterChangesTest {
  private static final String NAMED_DIR = "/var/lib/kontiki-clusters/east";

  /** Runs a command, and kills it as soon as it prints a line with the text. */
  private static final String INTERRUPT =
      "coproc { exec \"$@\"; }; pid=$!; grep -m1 \"$0\" <&${COPROC[0]} && kill -9 $pid";

  private static final String ON_SECOND_NODE =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: writer, labels: {app: writer}}
      spec:
        terminationGracePeriodSeconds: 1
        nodeSelector: {kubernetes.io/hostname: east-kn2}
        volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
        containers:
        - {name: main, image: kontiki/kubia, imagePullPolicy: IfNotPresent, volumeMounts: [{name: data, mountPath: /data}]}
      ---
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: moving}
      spec: {minAvailable: 1, selector: {matchLabels: {app: moving}}}
      """;

  private static final String WORKLOAD =
      """
      apiVersion: apps/v1
      kind: %s
      metadata: {name: %2$s}
      spec:
        selector: {matchLabels: {app: %2$s}}
        template:
          metadata: {labels: {app: %2$s}}
          spec:
            terminationGracePeriodSeconds: 1
            containers: [{name: main, image: kontiki/kubia, imagePullPolicy: IfNotPresent}]
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);
  private Host host;
  private Cluster cluster;

  @BeforeEach
  void boot() {
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aNamedClusterOfUpChanges() {
    cluster.up(host.launcher(), "--name", "east", "--isolated");
    String container = startWeb();
    addNode();
    removeNode();
    assertThat(webContainer()).isEqualTo(container);
    issueKubeconfig(NAMED_DIR, "https://127.0.0.1:6543");

    testbed.step("a stopped cluster grows and shrinks");
    host.kontiki("down --name east --keep-data").succeeds();
    up("--nodes 2").succeeds("The cluster has 2 nodes");
    cluster.awaitReadyPods(2, "app=agent");
    host.kontiki("down --name east --keep-data").succeeds();
    up("--nodes 1 --processes separate").succeeds("node east-kn2 is removed");

    testbed.step("a gateway that cannot start is turned off again");
    cluster.awaitReadyPods(1, "app=web");
    container = webContainer();
    String listener = occupyPort80("nsenter", "--net=/run/netns/east-kn1");
    up("--gateway").fails("gateway does not start.*the previous settings are restored");
    host.run("kill", listener).succeeds();
    up("--gateway").succeeds("running with the new settings");
    assertIngressIsServed("10.200.1.11");
    assertThat(webContainer()).isEqualTo(container);

    testbed.step("down removes a node whose removal was interrupted");
    up("--nodes 2").succeeds();
    interruptUp("certificates and kubeconfigs", "1");
    host.kontiki("down --yes --name east --grace-period 0").succeeds();
    cluster.assertClean(host);
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aClusterOfInitChanges() {
    cluster.init();
    String container = startWeb();
    host.kontiki("up --nodes 2").fails("add a node with 'join'");

    testbed.step("the gateway is turned on");
    String listener = occupyPort80("env");
    host.kontiki("init --gateway").fails("port 80 is in use.*nothing was changed");
    host.run("kill", listener).succeeds();
    host.kontiki("init --gateway").succeeds("running with the new settings");
    assertIngressIsServed(host.address());
    assertThat(webContainer()).isEqualTo(container);

    issueKubeconfig(Host.DATA_DIR, "https://" + host.address() + ":6443");
    cluster.reset(host);
  }

  private void addNode() {
    testbed.step("a node is added, by an interrupted command and a second one");
    interruptUp("network is built", "2");
    up("--nodes 2").succeeds("node east-kn2 is Ready");
    cluster.kubectl("cordon east-kn1").succeeds();
    cluster.apply(WORKLOAD.formatted("Deployment", "moving"));
    cluster.awaitReadyPods(1, "app=moving");
    cluster.kubectl("uncordon east-kn1").succeeds();
    cluster.apply(WORKLOAD.formatted("DaemonSet", "agent") + "---\n" + ON_SECOND_NODE);
    cluster.awaitReadyPods(3, "app in (agent,writer)");
    String url = cluster.serviceUrl("web");
    within(
        30, () -> cluster.kubectl("exec writer -- timeout 3 wget -qO-", url).succeeds("hit web-"));
  }

  private void removeNode() {
    testbed.step("a node with data is not removed");
    up("--nodes 1").fails("would delete PVC default/data, pod default/writer");
    cluster.kubectl("get node east-kn2").succeeds("east-kn2 +Ready +");
    cluster.kubectl("delete pod/writer pvc/data").succeeds();
    within(60, () -> assertThat(cluster.kubectl("get pv -o name").output()).isEmpty());

    testbed.step("the drain respects a PodDisruptionBudget");
    interruptUp("waiting to evict pod default/moving-", "1");
    cluster.kubectl("delete pdb moving").succeeds();

    testbed.step("the node is removed, by an interrupted command and a second one");
    interruptUp("certificates and kubeconfigs", "1");
    assertThat(host.exists(NAMED_DIR + "/nodes/east-kn2")).isTrue();
    up("--nodes 1").succeeds("node east-kn2 is removed");
    cluster.awaitReadyPods(1, "app=moving");
    assertThat(cluster.kubectl("get nodes -o name").output()).isEqualTo("node/east-kn1");
    String traces =
        "ps -eo args; cat /proc/mounts; find /sys/fs/cgroup -type d; cd %s; ls nodes kubeconfig"
            + " pki/*";
    assertThat(host.shell(traces.formatted(NAMED_DIR)).output())
        .contains("kn1")
        .doesNotContain("kn2");
    up("--nodes 1").succeeds("nothing was changed");
  }

  private void issueKubeconfig(String dataDir, String server) {
    testbed.step("a user gets access to one namespace, and loses it");
    String file = "/var/lib/alice.yaml";
    String issue =
        "pki issue apiserver alice --dir %s/pki --kubeconfig %s -n shop ".formatted(dataDir, file);
    host.kontiki(issue + "--clusterrole edit").fails("there is no namespace shop");
    cluster.kubectl("create namespace shop").succeeds();
    host.kontiki(issue + "--role edit").fails("there is no Role edit in shop");
    host.kontiki(issue + "--clusterrole editor").fails("there is no ClusterRole editor");
    host.kontiki(issue + "--clusterrole edit").succeeds("user:alice:edit", "at " + server + ",");
    host.run("stat", "-c", "%a", file).succeeds("^600$");
    String alice = host.kubectlCommand().getFirst() + " --kubeconfig " + file;
    within(10, () -> host.shell(alice + " create configmap mine").succeeds());
    cluster.kubectl("get configmap mine -n shop").succeeds();
    host.shell(alice + " get pods -n default").fails("Forbidden");

    host.shell("rm " + file).succeeds();
    host.kontiki(issue + "--clusterrole edit").succeeds();
    cluster.kubectl("delete rolebinding user:alice:edit -n shop").succeeds();
    within(10, () -> host.shell(alice + " get configmaps").fails("Forbidden"));
    host.kontiki("pki revoke apiserver/alice --dir " + dataDir + "/pki").succeeds();
    within(10, () -> host.shell(alice + " auth whoami").fails("certificate|tls|Unauthorized"));
  }

  private Result up(String flags) {
    return host.kontiki("up --name east " + flags);
  }

  private void interruptUp(String line, String nodes) {
    host.run(
            "bash",
            "-c",
            INTERRUPT,
            line,
            host.launcher(),
            "up",
            "--name",
            "east",
            "--nodes",
            nodes)
        .succeeds();
  }

  /** Returns the PID of the listener, which runs under the given command. */
  private String occupyPort80(String... prefix) {
    String enter = String.join(" ", prefix);
    var _ =
        new DetachedCommand(
            host, "httpd", List.of((enter + " busybox httpd -f -p 80 -h /run").split(" ")));
    within(10, () -> host.shell(enter + " ss -ltn").succeeds(":80 "));
    return host.read("/var/lib/httpd.out.pid").strip();
  }

  /** Starts the Service "web", and returns the ID of its container. */
  private String startWeb() {
    cluster.apply(WORKLOAD.formatted("Deployment", "web"));
    cluster.kubectl("expose deployment web --port 80 --target-port 8080").succeeds();
    cluster.awaitReadyPods(1, "app=web");
    return webContainer();
  }

  private String webContainer() {
    Pod pod = cluster.pods("app=web").getFirst();
    cluster.kubectl("exec " + pod.getMetadata().getName() + " -- true").succeeds();
    return pod.getStatus().getContainerStatuses().getFirst().getContainerID();
  }

  private void assertIngressIsServed(String address) {
    cluster.kubectl("create ingress web --rule web.example/*=web:80").succeeds();
    String curl = "curl -fsS -m 3 -H Host:web.example http://" + address;
    within(60, () -> host.shell(curl).succeeds("hit web-"));
  }
}
