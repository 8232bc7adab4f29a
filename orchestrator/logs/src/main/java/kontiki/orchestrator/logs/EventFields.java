package kontiki.orchestrator.logs;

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

  /** Returns a key that all versions of an event share. */
  public static String key(JsonObject event) {
    return event.stringAt("metadata", "namespace")
        + "/"
        + event.stringAt("metadata", "name")
        + "/"
        + event.stringAt("metadata", "uid");
  }

  /** Returns the object that the event is about, such as {@code Pod/web-0}. */
  public static String object(JsonObject event) {
    JsonObject object = event.objectOrEmpty("involvedObject");
    return object.string("kind", "") + "/" + object.string("name", "");
  }

  /** Returns how often the event has occurred. */
  public static long count(JsonObject event) {
    Long series = event.integerAt("series", "count");
    return Math.max(1, series == null ? event.integer("count", 1) : series);
  }
}
