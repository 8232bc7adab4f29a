package kontiki.node.host.images;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.Engine;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.registry.ProxyVariables;
import kontiki.node.host.registry.RegistryFiles;
import kontiki.node.host.registry.RegistrySettings;
import kontiki.node.host.registry.RegistrySync;
import kontiki.node.host.supervise.Topology;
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
    keepInheritedProxy(spec);
    List<String> problems = refresh(spec, List.of());
    Thread.ofVirtual().name("containerd-configuration").start(() -> follow(spec, problems));
    Thread.ofVirtual().name("images").start(new BuiltInImages(spec)::run);
    if (spec.site().isMachine()) {
      Thread.ofVirtual().name("registries").start(new RegistrySync(spec)::run);
    }
  }

  /** A containerd of an earlier release got its proxy from the environment of its supervisor. */
  private static void keepInheritedProxy(ClusterSpec spec) {
    Optional<ProcessIdentity> earlier =
        new ClusterProcesses(spec.id())
            .component(Topology.engineName(spec.places().getFirst().name()))
            .filter(process -> process.variable(Engine.CONFIGURATION_HASH).isEmpty());
    Map<String, String> environment = new TreeMap<>();
    for (String name : RegistrySettings.PROXY_VARIABLES) {
      earlier
          .flatMap(process ->
              process.variable(name).or(() -> process.variable(name.toLowerCase(Locale.ROOT))))
          .ifPresent(value -> environment.put(name, value));
    }
    try {
      RegistrySettings proxy = ProxyVariables.capture(environment);
      RegistryFiles files = new RegistryFiles(spec.layout());
      if (!proxy.isEmpty() && files.effective().all(RegistrySettings.Kind.PROXY).isEmpty()) {
        files.changeMachine(proxy);
      }
    } catch (IOException | IllegalArgumentException unusable) {
      LOG.warn("containerd's proxy is not kept: reason={}", unusable.getMessage());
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
