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
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.objects.settings.KubeDnsConfig;
import org.junit.jupiter.api.Test;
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
    try (var _ = new DnsConfigWatcher(api, reported::add)) {
      assertThat(reported).isEmpty();
      server.faults(MemoryApi.Faults.NONE);
      assertThat(reported.poll(20, TimeUnit.SECONDS))
          .extracting(DnsSettings::kubeDns)
          .isEqualTo(KubeDnsConfig.parse(data));
    }
  }

  @Test
  void keyWithASyntaxErrorKeepsItsPreviousValue() throws InterruptedException {
    ApiClient api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)));
    Resource<ConfigMap> configMaps = api.resource(ConfigMap.class).inNamespace("kube-system");
    configMaps.create(
        new ConfigMapBuilder()
            .withNewMetadata()
            .withNamespace("kube-system")
            .withName("coredns-custom")
            .endMetadata()
            .addToData("a.server", "a.test { forward . 192.0.2.1 }")
            .build());
    BlockingQueue<DnsSettings> reported = new LinkedBlockingQueue<>();
    try (var _ = new DnsConfigWatcher(api, reported::add)) {
      assertThat(reported.take().servers()).containsOnlyKeys(".", "a.test.");
      Map<String, String> data =
          Map.of("a.server", "c.test { forward . 192.0.2.1", "b.server", "b.test { errors }");
      configMaps.mergePatch("coredns-custom", Map.of("data", data));
      assertThat(reported.take().servers()).containsOnlyKeys(".", "a.test.", "b.test.");
      configMaps.delete("coredns-custom", DeleteOptions.DEFAULT);
      assertThat(reported.take().servers()).containsOnlyKeys(".");
    }
  }
}
