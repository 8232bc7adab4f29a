package kontiki.node.proxy.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PodNetworkModeWatcherTest {

  /** The API server may be down, have no datastore, or not have loaded its RBAC roles yet. */
  @ParameterizedTest
  @EnumSource(names = {"FORBIDDEN", "LOST_REQUEST", "SERVER_ERROR"})
  void watchesConfigMapAfterInitialError(MemoryApi.Fault fault)
      throws IOException, InterruptedException {
    MemoryApi server = new MemoryApi(InstantSource.system(), new Random(1));
    ApiClient api = new ApiClient(server);
    PodNetworkModeWatcher.write(api, PodNetworkMode.VXLAN);
    server.faults((method, path) -> fault);
    CountDownLatch reported = new CountDownLatch(1);
    try (PodNetworkModeWatcher setting = PodNetworkModeWatcher.of(api, reported::countDown)) {
      assertThatThrownBy(setting::mode).hasMessageContaining("kontiki:network-policies");
      server.faults(MemoryApi.Faults.NONE);
      assertThat(reported.await(20, TimeUnit.SECONDS)).isTrue();
      assertThat(setting.mode()).isEqualTo(PodNetworkMode.VXLAN);
    }
  }
}
