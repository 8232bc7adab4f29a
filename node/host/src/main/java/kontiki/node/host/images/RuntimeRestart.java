package kontiki.node.host.images;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import kontiki.node.cri.CriClient;
import kontiki.node.cri.CriException;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.Engine;
import kontiki.node.host.supervise.Topology;

/** Waits for the supervisor to restart each containerd whose configuration has changed. */
public final class RuntimeRestart {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL = Duration.ofMillis(200);

  private RuntimeRestart() {}

  /**
   * Blocks until every containerd on this host responds and runs with its current configuration.
   */
  public static void await(ClusterSpec spec) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (NodePlace place : spec.places()) {
      while (!isCurrent(spec, place.name()) || !responds(spec, place.name())) {
        if (System.nanoTime() > deadline) {
          throw new IOException(
              "the settings are saved, but containerd on %s has not restarted with them: see %s"
                  .formatted(place.name(), spec.layout().log(Topology.engineName(place.name()))));
        }
        Thread.sleep(POLL);
      }
    }
  }

  private static boolean isCurrent(ClusterSpec spec, String node) {
    Optional<String> wanted =
        Optional.ofNullable(Engine.environment(spec.layout(), node).get(Engine.CONFIGURATION_HASH));
    return new ClusterProcesses(spec.id())
        .component(Topology.engineName(node))
        .filter(process -> process.variable(Engine.CONFIGURATION_HASH).equals(wanted))
        .isPresent();
  }

  private static boolean responds(ClusterSpec spec, String node) {
    try (CriClient runtime = CriClient.open(spec.layout().engineSocket(node))) {
      return runtime.status(false).hasStatus();
    } catch (CriException starting) {
      return false;
    }
  }
}
