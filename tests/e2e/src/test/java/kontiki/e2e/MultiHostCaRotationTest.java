package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Every CA is rotated on three control planes and a worker, under load. Then hosts lose power
 * during a rotation. A certificate is revoked on all hosts.
 */
@Tag("long")
class MultiHostCaRotationTest {
  private static final String ROTATED = "the old CA is no longer trusted";
  private static final String PKI = Host.DATA_DIR + "/pki/";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void rotationsDisturbNoClientAndSurviveAPowerLoss() {
    var hosts = new HighAvailabilityCluster(testbed);
    Cluster cluster = hosts.cluster;
    List<Host> all = List.of(hosts.alpha, hosts.beta, hosts.gamma, hosts.delta);
    hosts.start();
    List<Map<String, String>> pids = all.stream().map(Cluster::componentPids).toList();
    revokeOnAnotherHost(hosts);
    var clients = new CaRotationClients(testbed, cluster, hosts.alpha);
    clients.rotateEveryCa();
    clients.assertUndisturbedAndStop();
    assertThat(all.stream().map(Cluster::componentPids).toList()).isEqualTo(pids);

    testbed.step("a rotation waits for a host that lost power");
    DetachedCommand rotation = beginRotation(hosts.alpha, "store-peer");
    hosts.gamma.powerOff();
    rotation.awaitOutput(60, "waiting for .*node gamma");
    hosts.alpha.kontiki("pki revoke node --serial a1").fails("do not have the revocation.*: gamma");
    cluster.powerOn(hosts.gamma);
    rotation.awaitOutput(120, ROTATED);
    within(10, () -> hosts.gamma.kontiki("pki inspect " + PKI + "node/ca.crl").succeeds("a1 on "));

    testbed.step("a rotation resumes after its own host lost power");
    beginRotation(hosts.beta, "store-client");
    hosts.beta.powerOff();
    cluster.powerOn(hosts.beta);
    hosts.beta.kontiki("pki rotate store-client").succeeds(ROTATED);

    testbed.step("pki verify passes, and pki list and the metrics cover all hosts");
    all.forEach(host -> host.kontiki("pki verify").succeeds("certificates and keys are valid"));
    Host alpha = hosts.alpha;
    alpha
        .kontiki("pki list")
        .succeeds("gamma +apiserver +.* apiserver-node$", "delta +delta +.* node$");
    alpha.kontiki("pki list --warn 30d").succeeds();
    alpha.kontiki("pki list --warn 2y").fails("warning: apiserver-node/delta of delta expires on");
    cluster
        .kubectl("get --raw /metrics")
        .succeeds("end_timestamp_seconds.machine=\"delta\",name=\"delta\",set=\"apiserver-node\"");
  }

  private void revokeOnAnotherHost(HighAvailabilityCluster hosts) {
    testbed.step("a revocation closes a stream of a certificate from another control plane");
    String file = "/var/lib/eve.kubeconfig";
    hosts
        .beta
        .kontiki("pki issue apiserver eve --group system:masters --kubeconfig", file)
        .succeeds();
    String watch = " --kubeconfig " + file + " get --raw /api/v1/namespaces?watch=1";
    var stream =
        new DetachedCommand(
            hosts.beta, "eve", "sh", "-c", hosts.beta.kubectlCommand().getFirst() + watch);
    stream.awaitOutput(30, "kube-system");
    within(
        30,
        () ->
            hosts
                .cluster
                .kubectl("get configmap -n kube-system kontiki-issued-apiserver -o yaml")
                .succeeds("\\beve$"));
    hosts.alpha.kontiki("pki revoke apiserver/eve").succeeds("revoked eve");
    stream.awaitExit(10);
    hosts.delta.kontiki("pki inspect " + PKI + "apiserver/ca.crl").succeeds("entries: 1");
  }

  /** Returns once the host trusts both CAs. */
  private static DetachedCommand beginRotation(Host host, String set) {
    var rotation =
        new DetachedCommand(host, "rotation", List.of(host.launcher(), "pki", "rotate", set));
    rotation.awaitOutput(60, "both the old and the new CA are trusted");
    return rotation;
  }
}
