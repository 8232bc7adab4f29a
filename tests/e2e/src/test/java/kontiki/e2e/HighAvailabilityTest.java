package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.JoinCommand;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.RequestLoop;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three control planes and two workers join. A control plane fails under load, and is replaced. */
@Tag("cluster")
class HighAvailabilityTest {
  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private HighAvailabilityCluster hosts;
  private Cluster cluster;

  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void requestsContinueWhileAControlPlaneFailsAndIsReplaced() {
    hosts = new HighAvailabilityCluster(testbed);
    cluster = hosts.cluster;
    Host epsilon = testbed.addHost("epsilon");
    cluster.recordCleanState(epsilon);
    JoinCommand join = joinControlPlanes();
    checkControlPlanes();

    testbed.step("one worker joins at once, and another phase by phase");
    cluster.join(hosts.delta, join.asWorker());
    joinInPhases(epsilon, join.asWorker());

    testbed.step("a Service and two StatefulSets start");
    cluster.useControlPlane(hosts.beta);
    hosts.createService();
    hosts.createLedger(hosts.delta, epsilon);
    hosts.createStatefulSet("single", "", "{name: data, emptyDir: {}}", List.of(hosts.alpha));
    Host newAlpha = failAndReplaceAlpha();

    testbed.step("the pods on the workers were never restarted");
    cluster.useControlPlane(newAlpha);
    hosts.awaitStarts("ledger-0", 1);
    hosts.awaitStarts("ledger-1", 1);

    testbed.step("reset leaves nothing on the worker that joined in phases, and on the new host");
    cluster.reset(epsilon);
    cluster.reset(newAlpha);
  }

  private JoinCommand joinControlPlanes() {
    testbed.step("init prints the join command for control planes");
    cluster
        .init("--upload-certs", "--apiserver-arg", "service-node-port-range=20000-32767")
        .succeeds("--control-plane --certificate-key [0-9a-f]{64}$");
    JoinCommand join = cluster.controlPlaneJoinCommand();

    testbed.step("a second control plane joins as a learner, with the flags of the first");
    hosts
        .beta
        .kontiki("join " + join.withCertificateKey("0".repeat(64)).arguments())
        .fails("does not decrypt the uploaded control-plane certificates");
    cluster.join(hosts.beta, join);
    hosts.beta.run("pgrep", "-f", "--", "[-]-service-node-port-range=20000-32767").succeeds();
    hosts.beta.kontiki("status").succeeds("beta \\(10.201.0.2\\) is a learner \\(non-voting\\)");

    testbed.step("a third control plane joins with a kubeadm file");
    cluster.joinWithKubeadmConfig(hosts.gamma, join);
    hosts.gamma.kontiki("join " + join.arguments()).succeeds("nothing was changed");
    cluster.awaitThreeMembers();
    return join;
  }

  private void checkControlPlanes() {
    testbed.step("every control plane is a node, and knows all API servers");
    for (Host host : List.of(hosts.alpha, hosts.beta, hosts.gamma)) {
      hosts.beta.kubectl("get nodes").succeeds(host.name() + " +Ready +control-plane");
      within(
          40,
          () ->
              assertThat(host.read(Host.DATA_DIR + "/kubeconfig/servers").lines())
                  .containsOnlyOnce("10.201.0.1:6443", "10.201.0.2:6443", "10.201.0.3:6443"));
    }
    within(
        40,
        () ->
            hosts
                .gamma
                .kubectl("get endpointslices kubernetes")
                .succeeds("10.201.0.1,10.201.0.2,10.201.0.3"));
    cluster.awaitMetricsRelayed("kube-scheduler/10.201.0.3:10259");
  }

  private static void joinInPhases(Host host, JoinCommand join) {
    host.kontiki("join phase preflight " + join.arguments()).succeeds();
    assertThat(host.exists(Host.DATA_DIR)).as("preflight creates the data directory").isFalse();
    host.kontiki("join phase certs " + join.arguments()).succeeds();
    assertThat(host.exists(Host.DATA_DIR + "/log")).as("certs starts a component").isFalse();
    host.kontiki("join phase kubelet-start").succeeds("This host is node " + host.name());
  }

  private Host failAndReplaceAlpha() {
    String uid = uidOfSinglePod();
    RequestLoop api = hosts.startApiWrites();
    RequestLoop service = hosts.startServiceRequests();

    testbed.step("kubectl keeps working when the local API server is killed");
    String pid = Cluster.componentPids(hosts.beta).get("apiserver");
    hosts.beta.run("kill", "-9", pid).succeeds();
    api.awaitProgress();
    service.awaitProgress();
    within(
        60, () -> hosts.beta.kontiki("status").succeeds("apiserver +running +(?!" + pid + " )\\d"));

    testbed.step("kubectl and the Service keep working when a host fails");
    hosts.alpha.powerOff();
    api.awaitProgress();
    service.awaitProgress();

    testbed.step("its StatefulSet pod is not replaced, though it is deleted and delta has room");
    cluster.kubectl("label node delta single=here").succeeds();
    cluster.kubectl("delete pod single-0 --wait=false").succeeds();
    within(240, () -> cluster.kubectl("get node alpha").succeeds("alpha +NotReady"));
    assertThat(uidOfSinglePod()).isEqualTo(uid);

    testbed.step("a host with an empty disk replaces it, and then the pod is replaced");
    Host newAlpha = testbed.replaceHost(hosts.alpha);
    cluster.recordCleanState(newAlpha);
    cluster.join(newAlpha, cluster.controlPlaneJoinCommand());
    cluster.awaitThreeMembers();
    within(120, () -> assertThat(uidOfSinglePod()).isNotEqualTo(uid));
    cluster.awaitReadyPods(1, "app=single");

    // kubectl may lose the requests in flight, and those during the failover.
    api.assertAtMost(8, Duration.ofSeconds(6));
    service.assertNoFailure();
    return newAlpha;
  }

  private String uidOfSinglePod() {
    return cluster.get(Pod.class, "single-0").getMetadata().getUid();
  }
}
