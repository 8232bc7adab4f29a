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

/**
 * The supervisor's background tasks that keep the configuration and built-in images of this host's
 * container runtimes up to date.
 */
public final class RuntimeWatch {
  private static final Logger LOG = LoggerFactory.getLogger(RuntimeWatch.class);
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private RuntimeWatch() {}

  /**
   * Updates containerd's configuration, then starts background threads that keep it current and
   * keep the built-in images imported. Call this before containerd starts.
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

  /**
   * Saves the proxy settings that a containerd started by an older release inherited from its
   * supervisor's environment.
   */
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
      LOG.warn("cannot preserve containerd's proxy settings: reason={}", unusable.getMessage());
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
