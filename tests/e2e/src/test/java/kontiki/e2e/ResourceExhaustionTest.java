package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Short chaos runs in which the cluster must recover by itself after a resource was used up. */
@Tag("cluster")
class ResourceExhaustionTest {
  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 12, unit = TimeUnit.MINUTES)
  void clusterRecoversAfterTheDatastoresDiskWasFull() {
    Host host = testbed.addHost("alpha");
    // With this seed, the first fault hits the datastore.
    String chaos =
        "chaos run --target cluster --members 1 --faults exhaust-disk --time 15 --calm 2 --seed 2"
            + " --clients 2 --dir /var/lib/chaos";
    Result run =
        host.run(Duration.ofMinutes(10), "", LocalCommands.words(host.launcher() + " " + chaos));
    // In a short run, another checker may have too few operations to decide, so the command fails.
    assertThat(run.stdout() + run.stderr())
        .contains("exhaust-disk store-m1")
        .containsPattern("(?m)^valid +recovery")
        .doesNotContain("INVALID");
  }

  @Test
  @Tag("long")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void threeHostsRecoverFromFullDisksAndHeaps() {
    Host host = testbed.addHost("alpha");
    String chaos =
        "chaos run --target cluster --hosts 3 --faults exhaust-disk,exhaust-heap --time 300"
            + " --calm 3 --seed 1 --clients 2 --dir /var/lib/chaos";
    host.run(Duration.ofMinutes(25), "", LocalCommands.words(host.launcher() + " " + chaos))
        .succeeds("exhaust-disk h\\d/", "exhaust-heap h\\d/", "^valid +recovery");
  }
}
