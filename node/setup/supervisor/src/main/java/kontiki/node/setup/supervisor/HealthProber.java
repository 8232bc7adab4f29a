package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import kontiki.base.net.FailureCauses;
import kontiki.node.cri.CriClient;
import kontiki.node.cri.CriException;
import kontiki.node.cri.pb.RuntimeCondition;
import kontiki.node.setup.supervisor.HealthProbe.Outcome;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.KubeConfig;

/**
 * Runs health probes. One instance serves one component, on one thread at a time, and keeps its
 * connection open between probes.
 */
final class HealthProber implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int OK = 200;
  private static final int MAX_RESPONSE_BYTES = 8 << 10;

  private final Map<HealthProbe, ApiClient> clients = new HashMap<>();
  private final Map<Path, CriClient> runtimes = new HashMap<>();

  /** Runs a probe. Blocks for at most a few seconds. */
  Outcome probe(HealthProbe probe) {
    return switch (probe) {
      case HealthProbe.ProcessAlive alive -> new Outcome.Healthy();
      case HealthProbe.Https https -> probeHttps(https);
      case HealthProbe.CriStatus runtime -> probeRuntime(runtime.socket());
    };
  }

  private Outcome probeHttps(HealthProbe.Https probe) {
    try {
      ApiClient client = clients.get(probe);
      if (client == null) {
        client =
            ApiClient.forComponent(KubeConfig.parse(probe.kubeconfig(), Path.of("/")), "kontiki");
        clients.put(probe, client);
      }
      Optional<String> unready = problem(client, probe.readyPath());
      if (unready.isEmpty()) {
        return new Outcome.Healthy();
      }
      return problem(client, probe.livePath()).isEmpty()
          ? new Outcome.Unready(unready.get())
          : new Outcome.Unresponsive(unready.get());
    } catch (ApiException failure) {
      // Report only the cause, because the client's own message calls every server the API server.
      Throwable cause = failure.getCause() == null ? failure : failure.getCause();
      String message = cause.getMessage() == null ? "no connection" : cause.getMessage();
      String reason = probe.readyPath() + ": " + message;
      return isUnresponsive(failure)
          ? new Outcome.Unresponsive(reason)
          : new Outcome.Unready(reason);
    } catch (IllegalArgumentException invalid) {
      return new Outcome.Unready(probe.readyPath() + ": " + invalid.getMessage());
    }
  }

  /**
   * Returns true only for a timeout or a failure to connect. A server that rejects a certificate or
   * resets a connection is alive.
   */
  private static boolean isUnresponsive(Throwable failure) {
    return FailureCauses.include(failure, HttpTimeoutException.class, ConnectException.class);
  }

  /** Returns empty if the path returns 200, or else the status and the failed checks. */
  private static Optional<String> problem(ApiClient client, String path) {
    try (ApiTransport.Answer response = client.raw(ApiRequest.get(path).withTimeout(TIMEOUT))) {
      return response.status() == OK
          ? Optional.empty()
          : Optional.of(path + " returned " + response.status() + failedChecks(response));
    }
  }

  /** Extracts the {@code [-]} lines in which Kubernetes components list their failed checks. */
  private static String failedChecks(ApiTransport.Answer response) {
    try {
      return new String(response.body().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("[-]"))
          .map(line -> line.substring("[-]".length()))
          .reduce((a, b) -> a + ", " + b)
          .map(lines -> ": " + lines)
          .orElse("");
    } catch (IOException e) {
      return "";
    }
  }

  private Outcome probeRuntime(Path socket) {
    if (!Files.exists(socket)) {
      return new Outcome.Unresponsive("its socket does not exist yet");
    }
    try {
      CriClient runtime = runtimes.computeIfAbsent(socket, CriClient::open);
      // The socket accepts requests before the runtime is ready, so check the status.
      return runtime.status(false).getStatus().getConditionsList().stream()
          .filter(condition -> condition.getType().equals("RuntimeReady"))
          .filter(condition -> !condition.getStatus())
          .map(RuntimeCondition::getMessage)
          .findFirst()
          .<Outcome>map(Outcome.Unready::new)
          .orElseGet(Outcome.Healthy::new);
    } catch (CriException failure) {
      return new Outcome.Unresponsive(String.valueOf(failure.getMessage()));
    }
  }

  @Override
  public void close() throws IOException {
    clients.values().forEach(ApiClient::close);
    runtimes.values().forEach(CriClient::close);
  }
}
