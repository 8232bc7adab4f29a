package kontiki.orchestrator.apiserver.reload;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import kontiki.orchestrator.apiserver.reload.Reloadable.Source;
import kontiki.pki.ca.PkiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads a configuration file shortly after it changes. If the new content is invalid or cannot be
 * applied, the previous configuration stays in effect, and the failure is logged and counted in the
 * metrics.
 *
 * <p>A dedicated thread reads the file and applies it.
 */
public final class FollowedFile<T> implements AutoCloseable {
  /** How often the file is checked, the same as for certificates. */
  private static final Duration RECHECK = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(FollowedFile.class);

  private final String what;
  private final Source<T> source;
  private final Use<T> use;
  private final ReloadCounters counters;
  private final Thread thread;
  private byte[] seen;
  private String problem = "";

  /**
   * Applies new settings.
   *
   * @param <T> the settings type
   */
  public interface Use<T> {
    /**
     * @throws IOException if the settings cannot be applied now but a retry may succeed
     * @throws IllegalArgumentException if they can never be applied
     */
    void accept(T settings) throws IOException, InterruptedException;
  }

  /**
   * @param what the name of the configuration, such as {@code authentication}
   * @param server identifies this server in the metrics
   */
  public FollowedFile(
      String what, String server, Source<T> source, Use<T> use, InstantSource clock) {
    this.what = what;
    this.source = source;
    this.use = use;
    this.seen = source.content();
    this.counters = new ReloadCounters(what, server, seen, clock);
    this.thread = Thread.ofVirtual().name("reload-" + what).unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(RECHECK);
        look();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void look() throws InterruptedException {
    try {
      byte[] content = Files.readAllBytes(source.file());
      if (!Arrays.equals(content, seen)) {
        reload(content);
      }
      problem = "";
    } catch (IOException e) {
      // Retried at the next poll. A repeated error is logged and counted only once.
      if (!e.toString().equals(problem)) {
        problem = e.toString();
        failed(problem);
      }
    }
  }

  private void reload(byte[] content) throws IOException, InterruptedException {
    try {
      use.accept(source.reader().apply(content));
      counters.succeeded(content);
      LOG.info("reloaded {} file={}", what, source.file());
    } catch (IllegalArgumentException | PkiException e) {
      failed(String.valueOf(e.getMessage()));
    }
    seen = content;
  }

  private void failed(String reason) {
    counters.failed();
    LOG.warn(
        "failed to reload {}, keeping the previous configuration file={} reason=\"{}\"",
        what,
        source.file(),
        reason);
  }

  /** Returns the metrics in Prometheus text format. */
  public String metrics() {
    return counters.text();
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
