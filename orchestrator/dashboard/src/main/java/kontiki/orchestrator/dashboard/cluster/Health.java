package kontiki.orchestrator.dashboard.cluster;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The color in which the page shows an object. Most severe first. */
public enum Health {
  ERROR,
  WARNING,
  PENDING,
  OK,
  /** The kind has no notion of health. */
  NONE;

  @JsonValue
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
