package kontiki.orchestrator.apiserver.reload;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.orchestrator.apiserver.reload.FollowedFile.Use;
import kontiki.orchestrator.apiserver.reload.Reloadable.Source;

/** The configuration file reloaders of one API server. */
public final class FollowedFiles implements AutoCloseable {
  private final String server;
  private final InstantSource clock;
  private final List<FollowedFile<?>> files = new ArrayList<>();

  /**
   * @param server identifies this server in the metrics
   */
  public FollowedFiles(String server, InstantSource clock) {
    this.server = server;
    this.clock = clock;
  }

  /**
   * Adds a reloader for these settings if they come from a file.
   *
   * @param what the name of the configuration, such as {@code authentication}
   */
  public <T> FollowedFiles with(String what, Reloadable<T> settings, Use<T> use) {
    Source<T> source = settings.source();
    if (source != null) {
      files.add(new FollowedFile<>(what, server, source, use, clock));
    }
    return this;
  }

  public void start() {
    files.forEach(FollowedFile::start);
  }

  /** Returns the metrics in Prometheus text format. */
  public String metrics() {
    return files.stream().map(FollowedFile::metrics).collect(Collectors.joining());
  }

  @Override
  public void close() {
    files.forEach(FollowedFile::close);
  }
}
