package kontiki.orchestrator.apiserver.reload;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.apiserver.reload.ConfigFileReloader.ConfigConsumer;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig.Source;

/** The configuration file reloaders of one API server. */
public final class ConfigReloaderGroup implements AutoCloseable {
  private final String server;
  private final InstantSource clock;
  private final List<ConfigFileReloader<?>> reloaders = new ArrayList<>();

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

  /** Returns what is not in effect. */
  public List<String> problems() {
    return reloaders.stream().flatMap(reloader -> reloader.problem().stream()).toList();
  }

  public void writeMetrics(MetricsWriter out) {
    reloaders.forEach(reloader -> reloader.writeMetrics(out));
  }

  @Override
  public void close() {
    reloaders.forEach(ConfigFileReloader::close);
  }
}
