package kontiki.node.setup.host.images;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.files.FileWatcher;
import kontiki.node.setup.host.containerd.ContainerdDropIns;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.host.containerd.StandardPaths;
import kontiki.node.setup.host.registry.RegistrySync;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostProblems;
import kontiki.node.setup.spec.LocalNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The supervisor's background tasks that keep the configuration and built-in images of this host's
 * container runtimes up to date.
 */
public final class SupervisorContainerdSync {
  private static final Logger LOG = LoggerFactory.getLogger(SupervisorContainerdSync.class);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private SupervisorContainerdSync() {}

  /**
   * Updates containerd's configuration, then starts background threads that keep it current and
   * keep the built-in images imported. Call this before containerd starts.
   */
  public static void start(ClusterSpec spec) {
    FileWatcher watcher = new FileWatcher(inputs(spec));
    List<String> problems = refresh(spec, List.of());
    Thread.ofVirtual()
        .name("containerd-configuration")
        .start(() -> refreshOnChange(spec, watcher, problems));
    Thread.ofVirtual().name("images").start(new BuiltInImageImporter(spec)::run);
    if (spec.network().isHostNode()) {
      Thread.ofVirtual().name("registries").start(new RegistrySync(spec)::run);
    }
  }

  private static List<Path> inputs(ClusterSpec spec) {
    List<Path> directories = new ArrayList<>(List.of(spec.layout().nodeSettings()));
    for (LocalNode node : spec.localNodes()) {
      directories.addAll(new ContainerdDropIns(spec.layout(), node.name()).directories());
    }
    return directories;
  }

  private static void refreshOnChange(
      ClusterSpec spec, FileWatcher watcher, List<String> initialProblems) {
    List<String> problems = initialProblems;
    try (watcher) {
      while (true) {
        watcher.await(problems.isEmpty() ? FileWatcher.RESYNC_INTERVAL : RETRY_DELAY);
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
      ContainerdSetup.refresh(spec);
      problems.addAll(ContainerdSetup.warnings(spec));
      report(spec, problems);
      problems.addAll(new StandardPaths(spec).create());
    } catch (IOException | UncheckedIOException failed) {
      problems.add("cannot update the configuration: " + failed.getMessage());
      report(spec, problems);
    }
    problems.stream()
        .filter(problem -> !logged.contains(problem))
        .forEach(problem -> LOG.warn("containerd: {}", problem));
    return problems;
  }

  /** What follows the name of a file may quote it. */
  private static void report(ClusterSpec spec, List<String> problems) {
    HostProblems.report(
        spec,
        "containerd",
        problems.stream()
            .map(one -> "not all of containerd's settings apply: " + one.split(": ", 2)[0])
            .toList());
  }
}
