package kontiki.orchestrator.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.LeaderElector;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

class ComponentMetricsTest {
  private final MemoryApi api = new MemoryApi(new SteppingClock(), new Random(1));

  /** Adds /readyz, which the in-memory server does not have. */
  private record ReadyServer(MemoryApi api) implements ApiTransport {
    @Override
    public Answer send(ApiRequest request) throws IOException {
      return api.send(request.path().equals("/readyz") ? ApiRequest.get("/api/v1/nodes") : request);
    }

    @Override
    public String server() {
      return api.server();
    }

    @Override
    public void close() {}
  }

  private record NoLoops(InformerSet views, CountDownLatch started)
      implements ElectedProcess.Loops {
    @Override
    public void start() {
      started.countDown();
    }

    @Override
    public void stop() {}

    @Override
    public Optional<String> stuck() {
      return Optional.empty();
    }
  }

  @Test
  void reportsTheLeaderOnceItHoldsTheLease() throws Exception {
    ApiClient client = new ApiClient(new ReadyServer(api));
    var timing =
        new LeaderElector.Timing(Duration.ofHours(3), Duration.ofHours(2), Duration.ofHours(1));
    var settings = new ElectedProcess.Settings(true, "kube-system", "a", Optional.of("me"), timing);
    NoLoops loops =
        new NoLoops(
            new InformerSet(client, new SteppingClock(), new Random(1)), new CountDownLatch(1));
    var process = new ElectedProcess<>(client, settings, _ -> loops);
    ComponentMetrics metrics = new ComponentMetrics();
    metrics.addLeaderElection(process, settings);
    assertThat(metrics.registry().text()).contains("leader_election_master_status{name=\"a\"} 0");

    ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor();
    try {
      var _ =
          thread.submit(() -> {
            process.run();
            return true;
          });
      assertThat(loops.started().await(1, TimeUnit.MINUTES)).isTrue();
      assertThat(metrics.registry().text()).contains("leader_election_master_status{name=\"a\"} 1");
    } finally {
      thread.shutdownNow();
    }
  }

  @Test
  void countsRequestsForOneComponentOnly() {
    ComponentMetrics metrics = new ComponentMetrics();
    ComponentMetrics other = new ComponentMetrics();
    Resource<Node> nodes = metrics.instrument(new ApiClient(api)).resource(Node.class);
    Node node = new NodeBuilder().withNewMetadata().withName("a").endMetadata().build();

    assertThat(nodes.find("a")).isEmpty();
    nodes.create(node);
    api.faults((_, _) -> MemoryApi.Fault.LOST_REQUEST);
    assertThatThrownBy(() -> nodes.create(node)).isInstanceOf(ApiException.class);

    assertThat(metrics.registry().text().lines())
        .contains(
            "rest_client_requests_total{code=\"404\",host=\"memory\",method=\"GET\"} 1",
            "rest_client_requests_total{code=\"201\",host=\"memory\",method=\"POST\"} 1",
            "rest_client_requests_total{code=\"<error>\",host=\"memory\",method=\"POST\"} 1",
            "rest_client_request_duration_seconds_count{host=\"memory\",verb=\"POST\"} 2");
    assertThat(other.registry().text())
        .contains("process_cpu_seconds_total", "kubernetes_build_info")
        .doesNotContain("rest_client");
  }
}
