package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the unmodified fabric8 Java client and its informers. */
@Timeout(60)
class JavaClientTest {
  private static final long TIMEOUT_SECONDS = 30;

  @TempDir static Path directory;

  private static TestApiServer server;
  private static KubernetesClient client;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    Path kubeconfig = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    client =
        new KubernetesClientBuilder()
            .withConfig(Config.fromKubeconfig(kubeconfig.toFile()))
            .build();
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private static ConfigMap map(String name) {
    return new ConfigMapBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .addToData("a", "1")
        .build();
  }

  /** The client watches over WebSockets. */
  @Test
  void informersReceiveEveryChange() throws Exception {
    NonNamespaceOperation<ConfigMap, ?, Resource<ConfigMap>> maps =
        client.configMaps().inNamespace("default");
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    try (SharedIndexInformer<ConfigMap> informer = maps.inform(recordingHandler(received))) {
      assertThat(informer.hasSynced()).isTrue();
      maps.resource(map("a")).create();
      assertThat(received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isEqualTo("added a");
      maps.withName("a").edit(old -> new ConfigMapBuilder(old).addToData("b", "2").build());
      assertThat(received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isEqualTo("changed a");
      maps.resource(map("a")).forceConflicts().serverSideApply();
      assertThat(received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isEqualTo("changed a");
      maps.withName("a").delete();
      assertThat(received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isEqualTo("deleted a");
    }
  }

  private static ResourceEventHandler<ConfigMap> recordingHandler(BlockingQueue<String> received) {
    return new ResourceEventHandler<>() {
      @Override
      public void onAdd(ConfigMap added) {
        received.add("added " + added.getMetadata().getName());
      }

      @Override
      public void onUpdate(ConfigMap old, ConfigMap changed) {
        received.add("changed " + changed.getMetadata().getName());
      }

      @Override
      public void onDelete(ConfigMap deleted, boolean unknown) {
        received.add("deleted " + deleted.getMetadata().getName());
      }
    };
  }

  @Test
  void electsSingleLeader() throws Exception {
    CountDownLatch leading = new CountDownLatch(1);
    CountDownLatch over = new CountDownLatch(1);
    CompletableFuture<?> election =
        client
            .leaderElector()
            .withConfig(
                new LeaderElectionConfigBuilder()
                    .withName("test")
                    .withReleaseOnCancel(true)
                    .withLeaseDuration(Duration.ofSeconds(15))
                    .withRenewDeadline(Duration.ofSeconds(10))
                    .withRetryPeriod(Duration.ofSeconds(1))
                    .withLock(new LeaseLock("default", "lock", "one"))
                    .withLeaderCallbacks(
                        new LeaderCallbacks(leading::countDown, over::countDown, leader -> {}))
                    .build())
            .build()
            .start();
    assertThat(leading.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    election.cancel(true);
    assertThat(over.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
  }
}
