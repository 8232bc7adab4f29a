package kontiki.node.kubelet;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import kontiki.base.time.Poller;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.VersionResponse;

/** Waits for a container runtime that is still starting. */
final class RuntimeStartup {
  private static final Duration RUNTIME_STARTUP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration RUNTIME_POLL_INTERVAL = Duration.ofMillis(50);

  private RuntimeStartup() {}

  /** Returns the runtime's version once it responds. */
  static VersionResponse await(CriRuntime runtime, InstantSource clock) throws IOException {
    Poller poller = new Poller(clock, RUNTIME_STARTUP_TIMEOUT, RUNTIME_POLL_INTERVAL);
    try {
      return poller.retry(runtime::version, CriException.class::isInstance);
    } catch (CriException notReady) {
      throw new IOException(
          "the container runtime is not responding ("
              + notReady.getMessage()
              + "): check that it is running and that --container-runtime-endpoint is its socket",
          notReady);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the container runtime", interrupted);
    }
  }
}
