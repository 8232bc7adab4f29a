package kontiki.node.setup.supervisor;

import java.nio.file.Path;

/** Describes how to check a component's health. */
public sealed interface HealthProbe {

  /** For a component without a health endpoint, which is healthy while its process runs. */
  record ProcessAlive() implements HealthProbe {}

  /**
   * Two GET requests over mutual TLS. The component is healthy if the first returns 200. Otherwise
   * the second shows whether it is alive.
   *
   * @param kubeconfig the text of a kubeconfig with the server, the CA and the client certificate
   */
  record Https(String kubeconfig, String readyPath, String livePath) implements HealthProbe {}

  /** Checks that the container runtime reports the RuntimeReady condition. */
  record CriStatus(Path socket) implements HealthProbe {}

  /** The result of a probe. */
  sealed interface Outcome {

    /** The component is ready. */
    record Healthy() implements Outcome {}

    /** The component responds but is not ready, perhaps because a dependency is down. */
    record Unready(String reason) implements Outcome {}

    /** The component does not respond, or fails its liveness check and needs a restart. */
    record Unresponsive(String reason) implements Outcome {}
  }
}
