package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Packages;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Release;
import kontiki.e2e.fixture.RequestLoop;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replaces the last release's Debian package under a running cluster in a guest, and purges it. */
@Tag("long")
class PackageUpgradeTest {
  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void upgradeRestartsNoContainerAndResetWithPurgeLeavesNothing() {
    Path previous = Release.debianPackage(testbed, Release.LAST);
    GuestHost host = (GuestHost) testbed.addHost("alpha");
    Cluster cluster = new Cluster(host);

    testbed.step("the last release runs a pod with volumes under systemd");
    host.install(previous);
    cluster.init();
    cluster.kubectl("create secret generic password --from-literal value=old").succeeds();
    cluster.apply(LastReleaseUpgradeTest.OBJECTS);
    cluster.awaitReadyPods(1, "app=kept");
    cluster.kubectl("exec app -c main -- sh -c", "echo kept >/data/file").succeeds();
    List<String> containers = LastReleaseUpgradeTest.containers(cluster);

    testbed.step("installing the package changes nothing yet");
    host.install(Packages.debian());
    String version = host.run("dpkg-query", "-Wf", "${Version}", "kontiki").output();
    host.kontiki("upgrade plan")
        .succeeds("The installed release is " + version)
        .succeeds("^supervisor +" + Release.LAST);
    cluster.kubectl("logs app -c main").succeeds();

    testbed.step("the upgrade restarts no container, and no request fails");
    List<RequestLoop> loops = LastReleaseUpgradeTest.startRequests(testbed, cluster, host);
    host.kontiki("upgrade apply --yes", version).succeeds("This host runs " + version);
    loops.forEach(RequestLoop::assertNoFailure);
    host.kontiki("backup ls").succeeds("-before-" + version);
    cluster.kubectl("patch secret password -p", "stringData: {value: new}").succeeds();
    Poll.within(
        180,
        () ->
            cluster
                .kubectl("exec app -c main -- cat /data/file /secret/value")
                .succeeds("kept\nnew"));
    cluster.awaitReadyPods(1, "app=kept");
    assertThat(LastReleaseUpgradeTest.containers(cluster)).isEqualTo(containers);
    host.run("systemctl", "is-active", "kontiki").succeeds();
    cluster.kubectl("run second --image kontiki/kubia --labels app=kept").succeeds();
    cluster.awaitReadyPods(2, "app=kept");

    testbed.step("a reset and a purge leave nothing");
    String foreign = "/opt/cni/bin/portmap";
    host.write(foreign, "replaced by another program");
    host.kontiki("reset --yes").succeeds();
    host.run("dpkg", "--purge", "kontiki").succeeds();
    cluster.assertClean(host);
    assertThat(
            host.shell("find /etc /opt /usr /var -xdev -name '*kontiki*' -o -lname '*kontiki*'")
                .output())
        .isEmpty();
    assertThat(host.shell("find /opt/cni /var/log/pods /var/log/containers ! -type d").output())
        .isEqualTo(foreign);
  }
}
