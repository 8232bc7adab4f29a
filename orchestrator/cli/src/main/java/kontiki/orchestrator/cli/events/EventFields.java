package kontiki.orchestrator.cli.events;

import java.time.Instant;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;

/** Reads the fields of a core/v1 Event that old and new event recorders fill differently. Pure. */
public final class EventFields {
  private EventFields() {}

  /** Returns when the event last occurred. */
  public static Instant lastSeen(JsonObject event) {
    return Stream.of(
            event.stringAt("series", "lastObservedTime"),
            event.string("lastTimestamp"),
            event.string("eventTime"),
            event.string("firstTimestamp"),
            event.stringAt("metadata", "creationTimestamp"))
        .flatMap(text -> Stream.ofNullable(text == null ? null : Timestamps.parse(text)))
        .findFirst()
        .orElse(Instant.EPOCH);
  }

  /** Returns how often the event has occurred. */
  public static long count(JsonObject event) {
    Long series = event.integerAt("series", "count");
    return Math.max(1, series == null ? event.integer("count", 1) : series);
  }
}
