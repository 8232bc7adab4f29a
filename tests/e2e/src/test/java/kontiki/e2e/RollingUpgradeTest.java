package kontiki.e2e;

import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.RequestLoop;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three control planes and a worker are upgraded one at a time, under load. */
@Tag("cluster")
class RollingUpgradeTest {
  private static final String NEXT = "/var/lib/next/kontiki";

  /**
   * Copies the launcher and its files, and puts another version first on the class path. The AOT
   * caches need the original class path, so the copy has none and starts more slowly.
   */
  private static final String INSTALL_NEXT_RELEASE =
      """
      launcher=$(realpath "$0") next=/var/lib/next
      cd "${launcher%/*}"
      run=run jvm=jvm
      [ -d run ] || run=node/executable/target/run jvm=node/executable/jvm
      mkdir -p $next/run $next/classes/kontiki/node/host
      printf 'version=99.0.0\\ncommit=other\\n' >$next/classes/kontiki/node/host/version.properties
      cp "$launcher" $next
      [ ! -d $jvm ] || cp -r $jvm $next
      tar -C "$run" -ch --exclude='*.aot' --exclude=native --exclude='recording*' . | tar -C $next/run -x
      sed -i "s|^\\"/|\\"$next/classes:/|" $next/run/*args
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void noRequestFailsAndNoPodRestarts() {
    var hosts = new HighAvailabilityCluster(testbed);
    hosts.start();
    testbed.step("a Service and a StatefulSet start");
    hosts.createService();
    hosts.createLedger(hosts.delta);
    for (Host host : List.of(hosts.alpha, hosts.beta, hosts.gamma, hosts.delta)) {
      host.run("bash", "-euo", "pipefail", "-c", INSTALL_NEXT_RELEASE, host.launcher()).succeeds();
    }

    RequestLoop api = hosts.startApiWrites();
    RequestLoop service = hosts.startServiceRequests();
    for (Host host : List.of(hosts.beta, hosts.gamma, hosts.alpha)) {
      testbed.step("upgrade the control plane " + host.name());
      host.run(NEXT, "upgrade", "plan").succeeds("control-plane .*apiserver");
      host.run(NEXT, "upgrade", "apply").succeeds("This host runs 99.0.0");
      host.run(NEXT, "upgrade", "apply").succeeds("nothing was changed");
    }
    testbed.step("upgrade the worker");
    hosts.delta.run(NEXT, "upgrade", "node").succeeds("This host runs 99.0.0");
    api.assertNoFailure();
    service.assertNoFailure();
    hosts.awaitStarts("ledger-0", 1);

    testbed.step("reset leaves nothing on an upgraded worker and control plane");
    hosts.cluster.reset(hosts.delta);
    hosts.cluster.reset(hosts.beta);
  }
}
