package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With {@code --pod-network none}, nodes and pods wait for another CNI plugin. */
@Tag("long")
class NoPodNetworkTest {
  /** Installs a plugin on every node as the real ones do, from a pod in the host's network. */
  private static final String PLUGIN =
      """
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: plugin}
      spec:
        selector: {matchLabels: {app: plugin}}
        template:
          metadata: {labels: {app: plugin}}
          spec:
            hostNetwork: true
            tolerations: [{operator: Exists}]
            terminationGracePeriodSeconds: 0
            volumes: [{name: conf, hostPath: {path: /etc/cni/net.d}}]
            containers:
            - name: main
              image: kontiki/kubia
              volumeMounts: [{name: conf, mountPath: /conf}]
              command:
              - sh
              - -c
              - |
                echo '{"cniVersion": "0.3.1", "name": "other", "plugins": [{"type": "ptp", "ipam": {"type": "host-local",
                  "dataDir": "/run/other", "subnet": "10.244.200.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}' >/conf/10-other.conflist
                sleep 3600
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void podsWaitForThePlugin() {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    Cluster cluster = new Cluster(alpha, beta);
    alpha.kontiki("up --yes --isolated --pod-network none").fails("use 'kontiki init'");
    cluster
        .init("--pod-network=none", "--skip-phases=addon/coredns")
        .succeeds("Install your CNI plugin next");
    cluster.kubectl("get nodes").succeeds("alpha +NotReady");
    cluster.kubectl("-n kube-system get deployment coredns").fails("NotFound");
    beta.kontiki("join " + cluster.workerJoinCommand().arguments())
        .succeeds("becomes Ready once its CNI plugin runs");
    Poll.within(
        60, () -> cluster.kubectl("get nodes").succeeds("alpha +NotReady", "beta +NotReady"));
    assertThat(alpha.run("ip", "route", "show", "via", beta.address()).output()).isEmpty();

    testbed.step("a pod that was created first gets its address from the plugin");
    cluster.kubectl("run early --image=kontiki/kubia").succeeds();
    cluster.apply(PLUGIN);
    cluster.awaitReadyPods(1, "run=early");
    assertThat(cluster.pods("run=early").getFirst().getStatus().getPodIP())
        .startsWith("10.244.200.");
    Poll.within(60, () -> cluster.kubectl("get nodes").succeeds("alpha +Ready", "beta +Ready"));
    cluster
        .kubectl("exec early -- nslookup kubernetes.default.svc.cluster.local")
        .succeeds("10.96.0.1$");
    assertThat(alpha.run("nft", "list", "table", "kontiki-proxy").output())
        .as("masquerading is up to the plugin")
        .doesNotContain("daddr != 10.244.0.0/16");
  }

  /** kube-proxy stands for a plugin that implements Services. */
  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void anotherProxyAndCoreDnsReplaceKontikis() {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    Cluster cluster = new Cluster(alpha, beta);
    alpha.write("/etc/resolv.conf", "nameserver " + beta.address() + "\n");
    alpha.kontiki("up --yes --isolated --proxy-mode none").fails("use 'kontiki init'");
    alpha.kontiki("init --yes --proxy-mode none").fails("add --pod-network none");
    cluster
        .init("--pod-network=none", "--proxy-mode=none", "--service-dns-domain=own.example")
        .succeeds("Installed CoreDNS");

    testbed.step("a changed CoreDNS is kept, and resolves names through kube-proxy");
    alpha
        .shell(
            "%s local/dns:1 %s | %s image load -"
                .formatted(
                    LocalCommands.resource("program-image"),
                    LocalCommands.condaProgram("coredns", "coredns"),
                    alpha.launcher()))
        .succeeds();
    cluster.kubectl("-n kube-system set image deployment/coredns coredns=local/dns:1").succeeds();
    alpha.kontiki("init phase coredns").succeeds("already installed");
    // The conntrack limit is kernel-wide, so kube-proxy must not set it.
    var _ =
        new DetachedCommand(
            alpha,
            "kube-proxy",
            List.of(
                LocalCommands.condaProgram("kubernetes-node=1.34", "kube-proxy"),
                "--kubeconfig=" + Host.DATA_DIR + "/admin.kubeconfig",
                "--healthz-bind-address=127.0.0.1:10256",
                "--conntrack-max-per-core=0"));
    cluster.apply(PLUGIN);
    cluster.kubectl("run client --image=kontiki/kubia").succeeds();
    Poll.within(
        180,
        () ->
            cluster
                .kubectl("exec client -- nslookup kubernetes.default.svc.own.example")
                .succeeds("10.96.0.1$"));

    testbed.step("a node that joins has no Service rules either");
    beta.kontiki("join " + cluster.workerJoinCommand().arguments()).succeeds();
    for (Host host : List.of(alpha, beta)) {
      assertThat(host.run("nft", "list", "tables").output()).doesNotContain("kontiki-proxy");
      assertThat(host.run("ip", "address").output()).doesNotContain("10.96.0.10");
    }
  }
}
