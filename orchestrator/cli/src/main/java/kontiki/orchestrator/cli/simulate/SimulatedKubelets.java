package kontiki.orchestrator.cli.simulate;

import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import kontiki.orchestrator.client.ApiClient;

/**
 * Simulated nodes that accept any pod, for a cluster that has no real nodes. Started and closed
 * once, by any thread.
 */
public final class SimulatedKubelets implements AutoCloseable {
  /** The maximum number of nodes. */
  public static final int MAX_NODES = SimulatedNodes.MAX_NODES;

  private static final int MAX_ZONES = 3;

  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final SimulatedNodes nodes;
  private final SimulatedPods pods;
  private final int count;

  public SimulatedKubelets(ApiClient client, int count) {
    SimulationApiClient api = new SimulationApiClient(client);
    InstantSource clock = InstantSource.system();
    this.nodes = new SimulatedNodes(api, clock, count, Math.min(count, MAX_ZONES));
    this.pods = new SimulatedPods(client, api, executor, clock, "");
    this.count = count;
  }

  /** Registers the nodes, and then runs their heartbeats and pods in the background. */
  public void start() throws InterruptedException {
    SimulationApiClient.forEachParallel(
        count, number -> nodes.register(number, false, Optional.empty()));
    var _ =
        executor.submit(() -> {
          nodes.runHeartbeats();
          return "";
        });
    var _ =
        executor.submit(() -> {
          pods.runWatch();
          return "";
        });
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
