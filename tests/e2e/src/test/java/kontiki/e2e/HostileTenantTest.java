package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.ApiProxy;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.tenant.ChurningEditor;
import kontiki.e2e.tenant.HostileEditor;
import kontiki.e2e.tenant.Neighbor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An editor of one namespace without a quota creates and deletes the largest objects that the API
 * server accepts, and rewrites one in a loop, while another tenant and an administrator work.
 * docs/development/test-methods.md describes its variables.
 */
@Tag("long")
class HostileTenantTest {
  private static final String PODS = "namespaces/default/pods";

  /** Less growth of the node's live heap in a round may have other causes. */
  private static final long MIN_GROWTH_BYTES = 4 << 20;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void largeObjectsOfOneTenantHarmNoOther() {
    long seed = Long.parseLong(System.getenv().getOrDefault("TENANT_SEED", "1"));
    int rounds = Integer.parseInt(System.getenv().getOrDefault("ROUNDS", "12"));
    int minutes = Integer.parseInt(System.getenv().getOrDefault("MINUTES", "0"));
    Host host = testbed.addHost("alpha");
    Cluster cluster = new Cluster(host);
    // The heap of a host with 512 MB, so that what is kept without a limit soon fills it.
    cluster.init("--gateway", "--jvm-options", "node=-Xmx128m");
    cluster.apply(Documents.resource("tenant/namespace.yaml"));
    Neighbor neighbor = new Neighbor(host, cluster);
    ApiProxy admin = new ApiProxy(testbed, host);
    var editor = new HostileEditor(admin.as("editor"), "hostile", seed);
    var churner = new ChurningEditor(admin.as("editor"), "hostile", seed);
    testbed.step("TENANT_SEED=%d, with %s".formatted(seed, editor.kinds()));
    assertThat(editor.kinds())
        .extracting(Object::toString)
        .contains("Pod", "Service", "Job", "Secret");
    Map<String, String> processes = Cluster.componentPids(host);
    String node = processes.get("alpha/kubelet");
    Instant start = Instant.now();
    Instant earliestEnd = start.plus(Duration.ofMinutes(minutes));

    for (int round = 1; round <= rounds || Instant.now().isBefore(earliestEnd); round++) {
      String revision = admin.get(PODS).json().at("/metadata/resourceVersion").asString();
      long liveBytes = liveHeapBytes(host, node);
      HostileEditor.Batch batch = editor.createLargeObjects();
      testbed.step("round %d: %s".formatted(round, batch));
      // What the node keeps is repeated until a limit stops it, or until the node crashes.
      while (true) {
        var churn = CompletableFuture.runAsync(churner::churn, Thread::startVirtualThread);
        do {
          neighbor.check();
        } while (!churn.isDone());
        churn.join();
        Poll.within(
            30,
            () -> assertThat(Cluster.componentPids(host)).as("the processes").isEqualTo(processes));
        long previous = liveBytes;
        liveBytes = liveHeapBytes(host, node);
        if (liveBytes < previous + MIN_GROWTH_BYTES) {
          break;
        }
        testbed.step("again, because the node's heap grew to %d MB".formatted(liveBytes >> 20));
        editor.repeat(batch);
      }
      // The churn has not cost another namespace its recent history.
      admin.get(PODS + "?resourceVersionMatch=Exact&resourceVersion=" + revision).json();
      if (round % 4 == 0) {
        editor.deleteObjects();
      }
    }
    editor.deleteObjects();
    neighbor.check();
    assertThat(Cluster.componentPids(host)).as("the processes").isEqualTo(processes);
  }

  private static long liveHeapBytes(Host host, String pid) {
    String jcmd = System.getProperty("java.home") + "/bin/jcmd";
    String histogram = host.run(jcmd, pid, "GC.class_histogram").output().strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
  }
}
