package kontiki.orchestrator.apiserver.audit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.apiserver.outbound.WebhookKubeconfig;
import org.jspecify.annotations.Nullable;

/** The audit policy and backends. A backend is null if it is not configured. */
public record AuditConfiguration(Path policy, @Nullable File log, @Nullable Webhook webhook) {
  /**
   * The log backend, which writes one event per line.
   *
   * @param path {@code -} for standard output
   * @param maxBytes the file size that triggers rotation
   * @param maxBackups the number of rotated files to keep; 0 keeps all
   * @param maxAge the maximum age of rotated files; 0 for no limit
   */
  public record File(Path path, long maxBytes, int maxBackups, Duration maxAge, Mode mode) {}

  /**
   * The webhook backend.
   *
   * @param batchMaxWait how long to wait for more events before sending a batch
   */
  public record Webhook(WebhookKubeconfig server, Duration batchMaxWait) {}

  /** How the log backend handles slow or failed writes. */
  public enum Mode {
    /** Writes on a background thread and drops events when the buffer is full. */
    BATCH("batch"),
    /** Blocks each request until its events are written, but lets it proceed if that fails. */
    BLOCKING("blocking"),
    /** Like blocking, but rejects a request if its RequestReceived event cannot be written. */
    BLOCKING_STRICT("blocking-strict");

    private final String text;

    Mode(String text) {
      this.text = text;
    }

    /**
     * @throws IllegalArgumentException if the mode is unknown
     */
    public static Mode of(String text) {
      for (Mode mode : values()) {
        if (mode.text.equals(text)) {
          return mode;
        }
      }
      throw new IllegalArgumentException(
          "\"" + text + "\" is not one of " + List.of("batch", "blocking", "blocking-strict"));
    }
  }
}
