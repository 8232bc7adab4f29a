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
  private static final long WITHIN_SECONDS = 30;

  @TempDir static Path folder;

  private static TestApiServer server;
  private static KubernetesClient client;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(folder, RealEtcd.makePki(folder), new MemoryStorage());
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
  void informersHearOfEachChange() throws Exception {
    NonNamespaceOperation<ConfigMap, ?, Resource<ConfigMap>> maps =
        client.configMaps().inNamespace("default");
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    try (SharedIndexInformer<ConfigMap> informer = maps.inform(telling(heard))) {
      assertThat(informer.hasSynced()).isTrue();
      maps.resource(map("a")).create();
      assertThat(heard.poll(WITHIN_SECONDS, TimeUnit.SECONDS)).isEqualTo("added a");
      maps.withName("a").edit(old -> new ConfigMapBuilder(old).addToData("b", "2").build());
      assertThat(heard.poll(WITHIN_SECONDS, TimeUnit.SECONDS)).isEqualTo("changed a");
      maps.resource(map("a")).forceConflicts().serverSideApply();
      assertThat(heard.poll(WITHIN_SECONDS, TimeUnit.SECONDS)).isEqualTo("changed a");
      maps.withName("a").delete();
      assertThat(heard.poll(WITHIN_SECONDS, TimeUnit.SECONDS)).isEqualTo("deleted a");
    }
  }

  private static ResourceEventHandler<ConfigMap> telling(BlockingQueue<String> heard) {
    return new ResourceEventHandler<>() {
      @Override
      public void onAdd(ConfigMap added) {
        heard.add("added " + added.getMetadata().getName());
      }

      @Override
      public void onUpdate(ConfigMap old, ConfigMap changed) {
        heard.add("changed " + changed.getMetadata().getName());
      }

      @Override
      public void onDelete(ConfigMap deleted, boolean unknown) {
        heard.add("deleted " + deleted.getMetadata().getName());
      }
    };
  }

  @Test
  void oneOfSeveralLeads() throws Exception {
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
    assertThat(leading.await(WITHIN_SECONDS, TimeUnit.SECONDS)).isTrue();
    election.cancel(true);
    assertThat(over.await(WITHIN_SECONDS, TimeUnit.SECONDS)).isTrue();
  }
}
