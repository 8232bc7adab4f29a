package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.support.Components;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster with one process for each component, and one whose components are killed at random. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ProcessFailuresTest {
  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  void separateProcessesRestartAloneAndCanBeSharedLater() {
    Host host = testbed.addHost("alpha");
    var cluster = new Cluster(host);
    var components = new Components(host);
    cluster.up(host.launcher(), "--isolated", "--processes=separate");

    testbed.step("the controllers and the scheduler keep running when the API server is killed");
    Map<String, String> others =
        Map.of(
            "controllers", components.pid("controllers"), "scheduler", components.pid("scheduler"));
    components.killAndAwaitRestart("apiserver");
    assertThat(Cluster.componentPids(host)).containsAllEntriesOf(others);

    testbed.step("a restart with shared processes keeps the data");
    TestNamespace namespace = cluster.namespace("default");
    namespace.applyResource("storage/writer.yaml");
    awaitStarts(namespace, 1);
    host.kontiki("down --keep-data").succeeds();
    cluster.up(host.launcher(), "--isolated", "--processes=shared");
    awaitStarts(namespace, 2);
    assertThat(components.pid("scheduler")).isEqualTo(components.pid("store-m1"));
    cluster.down();
  }

  @Test
  void aClusterStaysConsistentWhileItsComponentsAreKilledAndPaused() {
    Host host = testbed.addHost("alpha");
    var cluster = new Cluster(host);
    Result run =
        host.kontiki(
            "chaos run --target cluster --time 30 --calm 5 --faults kill,terminate,pause --seed 7"
                + " --clients 4 --dir /var/lib/chaos");
    // On a slow host, a checker may have too few operations to decide, and the command then fails.
    assertThat(run.stdout() + run.stderr())
        .containsPattern("(?m)^valid +convergence")
        .doesNotContain("INVALID");
    cluster.assertClean(host);
  }

  private static void awaitStarts(TestNamespace namespace, int count) {
    Poll.within(
        120, () -> namespace.exec("writer", "grep -c kept /data/file").succeeds("^" + count + "$"));
  }
}
