package kontiki.e2e;

import static kontiki.e2e.fixture.LocalCommands.concat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the dashboard's browser tests against a cluster whose workloads have faults. */
@Tag("long")
class DashboardTest {
  private static final String NPM = LocalCommands.ROOT + "/orchestrator/dashboard/scripts/npm";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 50, unit = TimeUnit.MINUTES)
  void theBrowserTestsPass() {
    // This installs the tests' packages, which a test host cannot download.
    LocalCommands.run(NPM, "test", "--list").succeeds();
    Host host = testbed.addHost("alpha");
    var cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--nodes=2", "--members=3", "--gateway");
    cluster.apply(Documents.resource("dashboard.yaml"));
    cluster.namespace("shop").awaitRollout("deployment/storefront");

    testbed.step("the browser tests run, and one of them kills the API server");
    List<String> env =
        List.of(
            "env",
            "KUBECONFIG=" + Host.DATA_DIR + "/admin.kubeconfig",
            "API_SERVER_PID=" + Cluster.componentPids(host).get("apiserver"));
    Result tests =
        host.run(Duration.ofMinutes(40), "", concat(env, NPM, "test", "--max-failures=5"));
    System.out.println(tests.stdout());
    tests.succeeds("^ +\\d+ passed").lacks("^ +\\d+ skipped");

    cluster.kubectl("delete namespace shop --timeout=180s").succeeds();
    cluster.down();
  }
}
