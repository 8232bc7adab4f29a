package kontiki.node.host.supervise;

import java.nio.file.Path;

/** Describes how to check a component's health. */
public sealed interface Probe {

  /** For a component without a health endpoint, which is healthy while its process runs. */
  record Alive() implements Probe {}

  /**
   * Two GET requests over mutual TLS. The component is healthy if the first returns 200. Otherwise
   * the second shows whether it is alive.
   *
   * @param kubeconfig the text of a kubeconfig with the server, the CA and the client certificate
   */
  record Https(String kubeconfig, String ready, String live) implements Probe {}

  /** Checks that the container runtime reports the RuntimeReady condition. */
  record Engine(Path socket) implements Probe {}

  /** The result of a probe. */
  sealed interface Finding {

    /** The component is ready. */
    record Well() implements Finding {}

    /** The component responds but is not ready, perhaps because a dependency is down. */
    record Unready(String reason) implements Finding {}

    /** The component does not respond, or fails its liveness check and needs a restart. */
    record Silent(String reason) implements Finding {}
  }
}
