package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.JoinCommand;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Init, join, pod traffic, power loss and reset on two hosts. */
@Tag("cluster")
class JoinTest {
  private static final String KUBEADM_CONFIG =
      """
      apiVersion: kubeadm.k8s.io/v1beta3
      kind: ClusterConfiguration
      kubernetesVersion: v1.33.0
      controllerManager: {extraArgs: {load-balancer-pool: 10.201.0.200-10.201.0.210, concurrent-syncs: "3"}}
      ---
      apiVersion: kubelet.config.k8s.io/v1beta1
      kind: KubeletConfiguration
      systemReserved: {cpu: 123m}
      """;

  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: on-%1$s, labels: {app: both}}
      spec:
        nodeName: %1$s
        containers:
        - name: main
          image: kontiki/kubia
          imagePullPolicy: Never
          ports: [{containerPort: 8080, hostPort: 8088}]
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host alpha;
  private Host beta;
  private Cluster cluster;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aWorkerJoinsServesTrafficAndLeaves() {
    alpha = testbed.addHost("alpha");
    beta = testbed.addHost("beta");
    // As if Docker starts before Kontiki on alpha, and after it on beta.
    alpha.run("iptables", "-P", "FORWARD", "DROP").succeeds();
    beta.run("iptables", "-N", "DOCKER-USER").succeeds();
    cluster = new Cluster(alpha, beta);
    initAndJoin();
    beta.run("iptables", "-P", "FORWARD", "DROP").succeeds();

    checkSettings();
    checkPodTraffic();
    checkExternalTraffic();
    checkLogsMetricsAndStatus();
    checkWorkerRejoins();

    testbed.step("reset asks for confirmation, and leaves nothing on the hosts");
    beta.kontiki("reset").fails("nothing was changed");
    cluster.reset(beta);
    cluster.reset(alpha);
  }

  private void initAndJoin() {
    testbed.step("init with a kubeadm file that has CRLF line endings");
    alpha.write("/var/lib/cluster.yaml", KUBEADM_CONFIG.replace("\n", "\r\n"));
    cluster
        .init("--gateway", "--config", "/var/lib/cluster.yaml")
        .succeeds("kontiki join 10.201.0.1:6443 --token");

    testbed.step("a wrong CA certificate hash is rejected, and a kubeadm file joins");
    JoinCommand join = cluster.workerJoinCommand();
    beta.kontiki("join " + join.withCaCertHash("sha256:" + "0".repeat(64)).arguments())
        .fails("does not match --discovery-token-ca-cert-hash");
    String file = join.writeKubeadmConfig(beta);
    beta.kontiki("config validate --config", file).succeeds("valid for '.*kontiki join'");
    assertThat(cluster.joinWithKubeadmConfig(beta, join).output()).doesNotContain("cleared:");

    testbed.step("a second join or init changes nothing");
    beta.kontiki("join --config", file).succeeds("nothing was changed");
    beta.kontiki("join " + join.arguments()).succeeds("nothing was changed");
    alpha.kontiki("init").succeeds("nothing was changed");
  }

  private void checkSettings() {
    testbed.step("both nodes are ready, with the settings of init's file");
    cluster.kubectl("get nodes").succeeds("alpha +Ready +control-plane", "beta +Ready");
    assertThat(cluster.get(Node.class, "beta").getStatus().getAllocatable().get("cpu").toString())
        .endsWith("877m");
    alpha.run("pgrep", "-f", "--", "[-]-concurrent-syncs=3").succeeds();
  }

  private void checkPodTraffic() {
    testbed.step("pods reach each other, their Service and host ports");
    cluster.apply(POD.formatted("alpha") + "---\n" + POD.formatted("beta"));
    cluster
        .kubectl("expose pod on-alpha --name both --selector app=both --port 80 --target-port 8080")
        .succeeds();
    cluster.awaitReadyPods(2, "app=both");
    checkTraffic(alpha, beta);
    checkTraffic(beta, alpha);
  }

  private void checkTraffic(Host from, Host to) {
    String wget = "exec on-" + from.name() + " -- timeout 3 wget -qO-";
    String podIp = cluster.get(Pod.class, "on-" + to.name()).getStatus().getPodIP();
    String response = "hit on-" + to.name();
    within(20, () -> cluster.kubectl(wget, "http://" + podIp + ":8080/").succeeds(response));
    within(
        20,
        () -> cluster.kubectl(wget, "http://both.default.svc.cluster.local/").succeeds("hit on-"));
    within(20, () -> from.curl("http://" + to.address() + ":8088/").succeeds(response));
  }

  private void checkExternalTraffic() {
    testbed.step("an external client reaches the Service through a LoadBalancer and an Ingress");
    cluster.kubectl("patch service both -p", "{\"spec\":{\"type\":\"LoadBalancer\"}}").succeeds();
    cluster.kubectl("create ingress both --rule /*=both:80").succeeds();
    for (String address : List.of(Network.address(200), alpha.address())) {
      String url = "http://" + address + "/";
      within(20, () -> testbed.network().run("curl", "-sS", "-m", "3", url).succeeds("hit on-"));
    }
  }

  private void checkLogsMetricsAndStatus() {
    testbed.step("logs, metrics, node permissions and status");
    cluster.kubectl("logs on-beta").succeeds("Kubia server starting");
    cluster.awaitMetricsRelayed("kube-proxy/beta");
    String kubeconfig = Host.DATA_DIR + "/kubeconfig/beta-kubelet.kubeconfig";
    beta.run(
            LocalCommands.concat(
                beta.kubectlCommand(), "--kubeconfig", kubeconfig, "get", "secrets", "-A"))
        .fails("forbidden");
    alpha.kontiki("status").succeeds("apiserver +running");
    beta.kontiki("status").succeeds("beta/kubelet +running");
  }

  private void checkWorkerRejoins() {
    String hostPort = "http://" + beta.address() + ":8088/";
    Runnable podResponds = () -> alpha.curl(hostPort).succeeds("hit on-beta");

    testbed.step("the worker is unreachable while its link is cut");
    testbed.network().disconnect(beta);
    alpha.curl(hostPort).fails("timed out|Timeout was reached|Failed to connect");
    testbed.network().connect(beta);
    within(60, podResponds);

    testbed.step("the worker rejoins after a stop");
    beta.kontiki("down --keep-data").succeeds();
    beta.kontiki("up --yes").succeeds();
    within(60, podResponds);

    testbed.step("the worker rejoins after a power loss");
    beta.powerOff();
    cluster.powerOn(beta);
    within(60, podResponds);
  }
}
