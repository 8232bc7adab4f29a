package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import kontiki.base.files.FileWatcher;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostProblems;
import kontiki.pki.ca.PkiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the cluster spec and containerd's settings on disk, so that commands can reconfigure a
 * running cluster by writing files. Not thread-safe.
 */
public final class ClusterSpecWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSpecWatcher.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private final Consumer<ClusterSpec> onChange;
  private ClusterSpec spec;
  private List<Object> inputs = List.of();
  private String lastError = "";

  /**
   * Creates a watcher.
   *
   * @param onChange called once at the start, and after each change
   */
  public ClusterSpecWatcher(ClusterSpec spec, Consumer<ClusterSpec> onChange) {
    this.spec = spec;
    this.onChange = onChange;
  }

  /** Runs until its thread is interrupted. */
  public void run() {
    List<Path> files = new ArrayList<>(List.of(spec.layout().spec()));
    spec.localNodes()
        .forEach(node -> files.add(ContainerdSetup.environmentFile(spec.layout(), node.name())));
    try (FileWatcher watcher = new FileWatcher(files)) {
      while (true) {
        poll();
        watcher.await(lastError.isEmpty() ? FileWatcher.RESYNC_INTERVAL : RETRY_DELAY);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  void poll() {
    try {
      ClusterSpec latest = ClusterSpec.read(spec.layout().spec()).orElse(spec);
      List<Object> current = new ArrayList<>(List.of(latest));
      latest
          .localNodes()
          .forEach(
              place -> current.add(ContainerdSetup.environment(latest.layout(), place.name())));
      if (!current.equals(inputs)) {
        spec = latest;
        onChange.accept(latest);
        inputs = current;
      }
      lastError = "";
    } catch (IOException | UncheckedIOException | PkiException unreadable) {
      String error = String.valueOf(unreadable.getMessage());
      if (!error.equals(lastError)) {
        LOG.error("components keep their current settings: reason={}", error);
      }
      lastError = error;
    }
    HostProblems.report(
        spec,
        "cluster",
        lastError.isEmpty() ? List.of() : List.of(spec.layout().spec() + " is not applied"));
  }
}
