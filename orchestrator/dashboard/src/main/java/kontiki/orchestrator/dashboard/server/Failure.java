package kontiki.orchestrator.dashboard.server;

import kontiki.orchestrator.client.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Why a request failed, as the page receives it. */
public record Failure(String reason, String message) {
  private static final Logger LOG = LoggerFactory.getLogger(Failure.class);

  /** Describes an exception, and logs it if it is a bug. */
  public static Failure of(RuntimeException e) {
    String message = String.valueOf(e.getMessage());
    return switch (e) {
      case ApiException refusal -> new Failure(refusal.reason(), message);
      case IllegalArgumentException _ -> new Failure("BadRequest", message);
      default -> {
        LOG.error("a dashboard request failed", e);
        yield new Failure("InternalError", "the dashboard failed: its terminal shows the error");
      }
    };
  }

  static int status(RuntimeException e) {
    return switch (e) {
      case ApiException refusal -> refusal.code() < 400 ? 502 : refusal.code();
      case IllegalArgumentException _ -> 400;
      default -> 500;
    };
  }
}
