package kontiki.node.host.images;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.machine.Engine;
import kontiki.node.host.registry.RegistrySync;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The supervisor's background work for the container runtimes of its machine. */
public final class RuntimeWatch {
  private static final Logger LOG = LoggerFactory.getLogger(RuntimeWatch.class);
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private RuntimeWatch() {}

  /**
   * Brings containerd's configuration up to date, then keeps it so and keeps the built-in images
   * imported, on threads of its own. Call it before containerd is started.
   */
  public static void start(ClusterSpec spec) {
    List<String> problems = refresh(spec, List.of());
    Thread.ofVirtual().name("containerd-configuration").start(() -> follow(spec, problems));
    Thread.ofVirtual().name("images").start(new BuiltInImages(spec)::run);
    if (spec.site().isMachine()) {
      Thread.ofVirtual().name("registries").start(new RegistrySync(spec)::run);
    }
  }

  private static void follow(ClusterSpec spec, List<String> first) {
    List<String> problems = first;
    try {
      while (true) {
        Thread.sleep(PERIOD);
        problems = refresh(spec, problems);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the current problems, and logs those that are new. */
  private static List<String> refresh(ClusterSpec spec, List<String> logged) {
    List<String> problems = new ArrayList<>();
    try {
      for (NodePlace place : spec.places()) {
        Engine.refresh(spec, place.name());
      }
      problems.addAll(Engine.warnings(spec));
    } catch (IOException | UncheckedIOException failed) {
      problems.add("cannot update the configuration: " + failed.getMessage());
    }
    problems.stream()
        .filter(problem -> !logged.contains(problem))
        .forEach(problem -> LOG.warn("containerd: {}", problem));
    return problems;
  }
}
