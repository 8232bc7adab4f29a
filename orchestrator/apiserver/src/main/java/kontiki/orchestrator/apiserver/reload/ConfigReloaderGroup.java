package kontiki.orchestrator.apiserver.reload;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.apiserver.reload.ConfigFileReloader.ConfigConsumer;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig.Source;

/** The configuration file reloaders of one API server. */
public final class ConfigReloaderGroup implements AutoCloseable {
  private final String server;
  private final InstantSource clock;
  private final List<ConfigFileReloader<?>> reloaders = new ArrayList<>();
  private final List<String> lastingProblems = new CopyOnWriteArrayList<>();

  /**
   * @param server identifies this server in the metrics
   */
  public ConfigReloaderGroup(String server, InstantSource clock) {
    this.server = server;
    this.clock = clock;
  }

  /**
   * Adds a reloader for these settings if they come from a file.
   *
   * @param configName the name of the configuration, such as {@code authentication}
   */
  public <T> ConfigReloaderGroup with(
      String configName, ReloadableConfig<T> settings, ConfigConsumer<T> consumer) {
    Source<T> source = settings.source();
    if (source != null) {
      reloaders.add(new ConfigFileReloader<>(configName, server, source, consumer, clock));
    }
    return this;
  }

  public void start() {
    reloaders.forEach(ConfigFileReloader::start);
  }

  /** Adds problems of files that are not reloaded. */
  public void addProblems(List<String> problems) {
    lastingProblems.addAll(problems);
  }

  /** Returns what is not in effect. */
  public List<String> problems() {
    return Stream.concat(
            reloaders.stream().flatMap(reloader -> reloader.problem().stream()),
            lastingProblems.stream())
        .toList();
  }

  public void writeMetrics(MetricsWriter out) {
    reloaders.forEach(reloader -> reloader.writeMetrics(out));
  }

  @Override
  public void close() {
    reloaders.forEach(ConfigFileReloader::close);
  }
}
