package kontiki.orchestrator.dashboard.object;

import java.time.Instant;

/** An event, as the page receives it. */
public record ObjectEvent(Instant time, String type, String reason, String message, long count) {
  private static final int MAX_TEXT_CHARS = 2000;

  public ObjectEvent {
    type = shorten(type);
    reason = shorten(reason);
    message = shorten(message);
  }

  /** Cuts a text whose length the API does not limit. */
  public static String shorten(String text) {
    return text.codePointCount(0, text.length()) <= MAX_TEXT_CHARS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_CHARS)) + "...";
  }
}
