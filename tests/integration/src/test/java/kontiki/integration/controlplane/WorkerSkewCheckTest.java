package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import kontiki.base.Release;
import kontiki.base.time.Poller;
import kontiki.node.setup.maintenance.upgrade.WorkerSkewCheck;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.orchestrator.client.KubeConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests a worker's check of the version skew against a real API server. */
@ExtendWith(SharedControlPlaneExtension.class)
class WorkerSkewCheckTest {
  private static final String UNREACHABLE = "127.0.0.1:1";
  private static final Release NEWER = new Release("99.0.0", "next");

  private ClusterSpec worker;
  private String server;

  @BeforeEach
  void createWorker(TestControlPlane cluster, @TempDir Path directory) throws Exception {
    var network =
        new NetworkSpec(
            "n1", "10.9.9.1", UNREACHABLE, List.of(), "10.244.0.0/16", "10.96.0.0/16", "local");
    worker =
        ClusterSpec.create(
            directory, 0, 1, ProcessMode.SHARED, network, ExternalTrafficSettings.NONE);
    Path kubeconfig = worker.layout().kubeconfig("n1-kubelet");
    Files.createDirectories(kubeconfig.getParent());
    Files.copy(cluster.adminKubeconfig(), kubeconfig);
    server = KubeConfig.load(kubeconfig).server().getAuthority();
  }

  private void saveServer(String address) throws IOException {
    var _ = SavedApiServerAddresses.write(worker.layout(), List.of(address));
  }

  @Test
  void refusesANewerReleaseAlsoAfterAnEarlierOneHasPassed() throws IOException {
    saveServer(server);
    new WorkerSkewCheck(worker, Release.current()).requireCanUpgrade();

    assertThatThrownBy(new WorkerSkewCheck(worker, NEWER)::requireCanUpgrade)
        .hasMessageContaining("this host has 99.0.0")
        .hasMessageContaining(server + " runs " + Release.current().version());
  }

  @Test
  void needsAnApiServerOnlyForAReleaseThatHasNotPassed() throws IOException {
    var check = new WorkerSkewCheck(worker, Release.current());
    assertThatThrownBy(check::requireCanUpgrade).hasMessageContaining("no API server responds");

    saveServer(server);
    check.requireCanUpgrade();
    saveServer(UNREACHABLE);

    check.requireCanUpgrade();
    new WorkerSkewCheck(worker, new Release("0.0.1", "earlier")).requireCanUpgrade();
  }

  @Test
  void failsOnceAnEarlierApiServerResponds() throws IOException {
    var waiting =
        new FutureTask<>(() -> {
          new WorkerSkewCheck(worker, NEWER).awaitResponse();
          return true;
        });
    Thread.ofVirtual().start(waiting);
    assertThat(Poller.until(Duration.ofMillis(500), waiting::isDone)).isFalse();

    saveServer(server);

    assertThatThrownBy(() -> waiting.get(1, TimeUnit.MINUTES))
        .hasMessageContaining("starts by itself once the control planes are upgraded");
  }
}
