package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import kontiki.orchestrator.client.Events;

/** An event that a pure plan has decided on, and that its controller records. */
public record PendingEvent(boolean isWarning, String reason, String message) {
  public static PendingEvent normal(String reason, String message) {
    return new PendingEvent(false, reason, message);
  }

  public static PendingEvent warning(String reason, String message) {
    return new PendingEvent(true, reason, message);
  }

  public void record(Events events, HasMetadata object) {
    if (isWarning) {
      events.warning(object, reason, message);
    } else {
      events.normal(object, reason, message);
    }
  }
}
