package kontiki.e2e;

import static kontiki.e2e.fixture.NextRelease.install;
import static kontiki.e2e.fixture.NextRelease.uninstall;
import static kontiki.e2e.fixture.NextRelease.upgradeCluster;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.NextRelease;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.RequestLoop;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three control planes and a worker are upgraded by one command, under load. */
@Tag("long")
class RollingUpgradeTest {
  private static final String NEXT = NextRelease.LAUNCHER;
  private static final String BROKEN = "/var/lib/next/broken";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 35, unit = TimeUnit.MINUTES)
  void noRequestFailsAndNoPodRestarts() {
    var hosts = new HighAvailabilityCluster(testbed);
    hosts.start();
    testbed.step("a Service and a StatefulSet start");
    hosts.createService();
    hosts.createLedger(hosts.delta);
    List<Host> all = List.of(hosts.alpha, hosts.beta, hosts.gamma, hosts.delta);
    refusesWithoutEveryControlPlane(hosts);
    RequestLoop api = hosts.startApiWrites();
    RequestLoop service = hosts.startServiceRequests();
    stopsAtAFailure(hosts);
    aWorkerCannotTakeOver(hosts.delta);

    testbed.step("one command upgrades all hosts to a fixed release");
    hosts.alpha.run("rm", BROKEN).succeeds();
    Poll.within(120, () -> hosts.alpha.kontiki("status").succeeds());
    install(hosts.delta);
    all.forEach(host ->
        host.shell("sed -i s/99.0.0/99.0.1/ /var/lib/next/classes/kontiki/node/host/*").succeeds());
    hosts.beta.run(NEXT, "upgrade", "plan").succeeds("control-plane .*apiserver");
    Result upgrade = upgradeCluster(hosts.alpha);
    System.out.print(upgrade.stdout());
    upgrade.succeeds(
        "(?s)alpha runs 99.0.1.*upgrading beta.*beta: clients are redirected.*beta runs 99.0.1"
            + ".*upgrading gamma.*gamma runs 99.0.1.*upgrading delta.*All hosts run 99.0.1");
    api.assertNoFailure();
    service.assertNoFailure();
    hosts.awaitStarts("ledger-0", 1);
    all.forEach(host -> host.run(NEXT, "upgrade", "node").succeeds("already run 99.0.1"));

    testbed.step("a second run changes nothing, and names a worker without the package");
    hosts
        .delta
        .shell("sed -i s/99.0.1/99.0.0/ /var/lib/next/classes/kontiki/node/host/*")
        .succeeds();
    upgradeCluster(hosts.gamma)
        .fails("(?s)gamma already runs.*alpha already runs.*beta already runs.*The other hosts run")
        .fails("^error: delta cannot be upgraded: it has .* installed");

    testbed.step("reset leaves nothing on an upgraded worker and control plane");
    uninstall(hosts.delta);
    hosts.cluster.reset(hosts.delta);
    uninstall(hosts.beta);
    hosts.cluster.reset(hosts.beta);
  }

  private void refusesWithoutEveryControlPlane(HighAvailabilityCluster hosts) {
    testbed.step("beta lacks the package, and gamma's supervisor ignores requests like an old one");
    install(hosts.alpha);
    install(hosts.gamma);
    Map<String, String> before = Cluster.componentPids(hosts.alpha);
    String supervisor = Cluster.componentPids(hosts.gamma).get("supervisor");
    hosts.gamma.run("kill", "-STOP", supervisor).succeeds();
    upgradeCluster(hosts.alpha)
        .fails("beta cannot be upgraded: it has .* installed")
        .fails("gamma cannot be upgraded: .*supervisor is too old")
        .fails("nothing was changed");
    hosts.gamma.run("kill", "-CONT", supervisor).succeeds();
    assertThat(Cluster.componentPids(hosts.alpha)).isEqualTo(before);
    install(hosts.beta);
  }

  private void stopsAtAFailure(HighAvailabilityCluster hosts) {
    testbed.step("the upgrade stops at a kubelet that does not start");
    hosts.alpha.write(BROKEN, "");
    Map<String, String> before = Cluster.componentPids(hosts.beta);
    String failure =
        "stopped at alpha: alpha/kubelet did not become healthy.*error: broken.*Not upgraded: beta,"
            + " gamma$";
    upgradeCluster(hosts.alpha).fails(failure).fails("delta cannot be upgraded");
    testbed.step("a run on another control plane stops there too");
    upgradeCluster(hosts.beta).fails(failure);
    assertThat(Cluster.componentPids(hosts.beta)).isEqualTo(before);
  }

  private static void aWorkerCannotTakeOver(Host worker) {
    worker.kontiki("upgrade cluster").fails("this host is a worker");
    String kubectl =
        "%s --kubeconfig %s/kubeconfig/delta-kubelet.kubeconfig "
            .formatted(worker.kubectlCommand().getFirst(), Host.DATA_DIR);
    worker.shell(kubectl + "create configmap kontiki-upgrade -n kube-system").fails("forbidden");
    worker
        .shell(kubectl + "annotate --overwrite node beta kontiki.io/upgrade=x")
        .fails("forbidden");
    worker
        .shell(kubectl + "label node delta node-role.kubernetes.io/control-plane=")
        .fails("forbidden");
  }
}
