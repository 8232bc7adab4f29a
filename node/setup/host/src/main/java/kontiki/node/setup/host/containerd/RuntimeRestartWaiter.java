package kontiki.node.setup.host.containerd;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import kontiki.base.time.Poller;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.LocalNode;

/** Waits for the supervisor to restart each containerd whose configuration has changed. */
public final class RuntimeRestartWaiter {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private RuntimeRestartWaiter() {}

  /** Blocks until every containerd on this host responds and has its current configuration. */
  public static void await(ClusterSpec spec) throws IOException, InterruptedException {
    Poller poller = new Poller(TIMEOUT, POLL_INTERVAL);
    for (LocalNode place : spec.localNodes()) {
      while (!isCurrent(spec, place.name())
          || !ContainerdSetup.responds(spec.layout().runtimeSocket(place.name()))) {
        if (!poller.pause()) {
          throw new IOException(
              "the settings are saved, but containerd on %s has not restarted with them: see %s"
                  .formatted(
                      place.name(),
                      spec.layout().log(ContainerdSetup.componentName(place.name()))));
        }
      }
    }
  }

  private static boolean isCurrent(ClusterSpec spec, String node) {
    Optional<String> expectedHash =
        Optional.ofNullable(
            ContainerdSetup.environment(spec.layout(), node)
                .get(ContainerdSetup.CONFIGURATION_HASH));
    return new ClusterProcessFinder(spec.id())
        .component(ContainerdSetup.componentName(node))
        .filter(
            process -> process.variable(ContainerdSetup.CONFIGURATION_HASH).equals(expectedHash))
        .isPresent();
  }
}
