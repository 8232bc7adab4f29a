package kontiki.bench.simulate;

import java.util.List;
import kontiki.bench.api.ProcessUsage;
import kontiki.orchestrator.cli.simulate.SimulatedNodes;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;

/**
 * A cluster to run simulations on.
 *
 * @param processes all processes of its control plane; if empty, only the API server is measured
 */
record SimulationTarget(String name, KubeConfig config, List<LocalProcess> processes) {

  ApiClient connect() {
    return ApiClient.unlimited(config, "kontiki-simulate");
  }

  /** Fails unless the API server responds and accepts the credentials. */
  void checkReachable() {
    try (ApiClient client = connect()) {
      client.get(SimulatedNodes.NODES + "?limit=1");
    } catch (ApiException e) {
      throw new IllegalStateException(
          "cannot list the nodes of %s at %s: %s".formatted(name, config.server(), e.getMessage()),
          e);
    }
  }

  /** Fails if one of the processes has exited. */
  void checkRunning() {
    processes.forEach(LocalProcess::usage);
  }

  /** Returns the total usage of the processes, or without any, that of the API server. */
  ProcessUsage usage(ApiClient client) {
    return processes.stream()
        .map(LocalProcess::usage)
        .reduce(ProcessUsage::plus)
        .orElseGet(() -> apiServerUsage(client));
  }

  static ProcessUsage apiServerUsage(ApiClient client) {
    try {
      return ProcessUsage.parse(client.get("/metrics"));
    } catch (ApiException e) {
      // The server may deny access to its metrics; continue without them.
      return ProcessUsage.parse(new byte[0]);
    }
  }
}
