package kontiki.node.kubelet.logexport;

import java.time.Duration;

/**
 * A failure that delays export and loses nothing. The message goes into Events and logs, so it has
 * no credentials and no log lines.
 */
final class ExportException extends Exception {
  private static final long serialVersionUID = 1;

  /** The values of the label {@code reason}. */
  enum Reason {
    CONFIGURATION,
    CREDENTIALS,
    TLS,
    UNREACHABLE,
    UNAVAILABLE,
    REFUSED,
    DISK
  }

  private final Reason reason;
  private final Duration retryAfter;

  ExportException(Reason reason, String message) {
    this(reason, message, Duration.ZERO);
  }

  ExportException(Reason reason, String message, Duration retryAfter) {
    super(message);
    this.reason = reason;
    this.retryAfter = retryAfter;
  }

  Reason reason() {
    return reason;
  }

  /** Returns how long the receiver asked to wait; zero if it did not. */
  Duration retryAfter() {
    return retryAfter;
  }
}
