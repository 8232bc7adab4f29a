package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.ResourceList;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance test for how quickly a new Service gets its endpoints. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ServiceLatencyTest {
  private static final int SERVICES = 100;
  private static final int TIMEOUT_SECONDS = 200;

  @Test
  @DisplayName("Service endpoints latency should not be very high")
  void endpointLatencyIsLow(TestNamespace space) throws Exception {
    NetworkTestPods.web(space, "web", "web", "");
    space.awaitReady("web");
    ResourceList<EndpointSlice> none = space.of(EndpointSlice.class).list(ListOptions.ALL);
    Map<String, Instant> made = new ConcurrentHashMap<>();
    Map<String, Duration> took = new TreeMap<>();
    ListOptions next = ListOptions.ALL.watchFrom(none.resourceVersion(), TIMEOUT_SECONDS);
    try (Watch<EndpointSlice> watch = space.of(EndpointSlice.class).watch(next);
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      // Events are read meanwhile, or their times would include the creation of the later Services.
      Future<?> creation =
          executor.submit(() -> {
            for (int i = 0; i < SERVICES; i++) {
              made.put("web-" + i, Instant.now());
              NetworkTestPods.service(
                  space, "web-" + i, "selector: {app: web}, ports: [{port: 80}]");
            }
          });
      for (WatchEvent<EndpointSlice> event;
          took.size() < SERVICES && (event = watch.next()) != null; ) {
        if (event.type() != WatchEvent.Type.BOOKMARK && !event.object().getEndpoints().isEmpty()) {
          String service =
              event.object().getMetadata().getLabels().get("kubernetes.io/service-name");
          took.putIfAbsent(service, Duration.between(made.get(service), Instant.now()));
        }
      }
      creation.get();
    }
    assertThat(took).hasSize(SERVICES);
    List<Duration> sorted = took.values().stream().sorted().toList();
    assertThat(sorted.get(SERVICES / 2)).isLessThan(Duration.ofSeconds(20));
    assertThat(sorted.get(SERVICES * 9 / 10)).isLessThan(Duration.ofSeconds(50));
  }
}
