package kontiki.node.kubelet.logexport;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import kontiki.base.metrics.MetricsWriter;
import kontiki.node.kubelet.logs.ContainerLogs;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/**
 * Exports the node's container logs while the Secret kube-system/kontiki-log-export exists. Until
 * then it costs one watch. One thread repeats {@link #watchSecret} and another {@link #sync}; any
 * thread may call the other methods.
 */
public final class LogExporter implements AutoCloseable {

  /**
   * The cluster's Services.
   *
   * @param lookup finds a Service by its namespace and name
   */
  public record Services(
      String clusterDomain, BiFunction<String, String, Optional<Service>> lookup) {}

  /**
   * What is exported, and what that needs.
   *
   * @param rootDir the kubelet's directory, where the positions are saved
   */
  public record Dependencies(
      String nodeName, Path rootDir, ContainerLogs logs, Services services, InstantSource clock) {

    public static Dependencies of(
        KubeletConfig config, ContainerLogs logs, Store<Service> services, InstantSource clock) {
      return new Dependencies(
          config.nodeName(),
          config.rootDir(),
          logs,
          new Services(config.clusterDomain(), services::get),
          clock);
    }

    Path positionFile() {
      return rootDir.resolve("log-export-positions");
    }
  }

  private final Dependencies deps;
  private final ExportSecretWatcher secret;
  private final Supplier<ExportStatus> newStatus;

  /** Makes {@link #close} wait for a {@link #sync} that was interrupted. */
  private final ReentrantLock running = new ReentrantLock();

  private Optional<Map<String, String>> applied = Optional.empty();
  private @Nullable ExportLoop loop;
  private boolean closed;
  private volatile @Nullable ExportStatus status;

  /**
   * @param node the registered Node, which Events refer to
   */
  public LogExporter(
      Dependencies deps, ApiClient client, Events events, Supplier<Optional<Node>> node) {
    this.deps = deps;
    secret = new ExportSecretWatcher(client);
    newStatus = () -> new ExportStatus(events, node, deps.clock());
  }

  /** Follows the Secret for some minutes, and returns the delay before the next call. */
  public Duration watchSecret() {
    return secret.watch();
  }

  /**
   * Applies the latest configuration, sends a batch, and returns the delay before the next call.
   * Blocks while export is not configured.
   */
  public Duration sync() throws InterruptedException {
    if (status == null) {
      secret.awaitData();
    }
    running.lockInterruptibly();
    try {
      Optional<Map<String, String>> latest = closed ? Optional.empty() : secret.data();
      if (!latest.equals(applied)) {
        latest.ifPresentOrElse(this::configure, this::stop);
        applied = latest;
      }
      return loop == null ? ExportLoop.POLL_INTERVAL : loop.sync();
    } finally {
      running.unlock();
    }
  }

  private void configure(Map<String, String> data) {
    if (loop == null) {
      ExportStatus created = newStatus.get();
      loop = new ExportLoop(deps, created);
      status = created;
    }
    loop.configure(data);
  }

  private void stop() {
    if (loop != null) {
      loop.close();
    }
    loop = null;
    status = null;
  }

  /** Adds the export metrics to a page, if export is configured. */
  public void writeMetrics(MetricsWriter out) {
    ExportStatus current = status;
    if (current != null) {
      current.write(out);
    }
  }

  /** Saves the positions. Interrupt the thread that calls {@link #sync} first. */
  @Override
  public void close() {
    running.lock();
    try {
      closed = true;
      stop();
    } finally {
      running.unlock();
    }
  }
}
