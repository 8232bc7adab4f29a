package kontiki.node.proxy.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.InstantSource;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DnsConfigWatcherTest {

  /** The API server may be down, have no datastore, or not have loaded its RBAC roles yet. */
  @ParameterizedTest
  @EnumSource(names = {"FORBIDDEN", "LOST_REQUEST", "SERVER_ERROR"})
  void watchesConfigMapAfterInitialError(MemoryApi.Fault fault) throws InterruptedException {
    MemoryApi server = new MemoryApi(InstantSource.system(), new Random(1));
    ApiClient api = new ApiClient(server);
    Map<String, String> data = Map.of("upstreamNameservers", "[\"10.0.0.53\"]");
    api.resource(ConfigMap.class)
        .inNamespace("kube-system")
        .create(
            new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .withName("kube-dns")
                .endMetadata()
                .withData(data)
                .build());
    server.faults((method, path) -> fault);
    BlockingQueue<DnsSettings> reported = new LinkedBlockingQueue<>();
    try (var _ = DnsConfigWatcher.start(api, reported::add)) {
      assertThat(reported).isEmpty();
      server.faults(MemoryApi.Faults.NONE);
      assertThat(reported.poll(20, TimeUnit.SECONDS)).isEqualTo(DnsSettings.of(data));
    }
  }
}
