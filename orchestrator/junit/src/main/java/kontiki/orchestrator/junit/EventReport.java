package kontiki.orchestrator.junit;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;

/** Formats the events of a namespace, one on a line, the most recently written last. */
final class EventReport {
  private EventReport() {}

  static String of(AdminClient client, String namespace) {
    List<JsonObject> events =
        client.get("/api/v1/namespaces/" + namespace + "/events").objects("items");
    if (events.isEmpty()) {
      return "No events in namespace " + namespace + ".\n";
    }
    return events.stream()
        .sorted(Comparator.comparingLong(EventReport::resourceVersion))
        .map(EventReport::line)
        .collect(Collectors.joining("", "Events in namespace " + namespace + ":\n", ""));
  }

  private static long resourceVersion(JsonObject event) {
    return Long.parseLong(event.ensureObject("metadata").string("resourceVersion", "0"));
  }

  private static String line(JsonObject event) {
    JsonObject object = event.ensureObject("involvedObject");
    long count =
        Objects.requireNonNullElse(event.integerAt("series", "count"), event.integer("count", 1));
    return "  %-7s %s %s/%s: %s%s\n"
        .formatted(
            event.string("type", ""),
            event.string("reason", ""),
            object.string("kind", ""),
            object.string("name", ""),
            event.string("message", "").strip(),
            count > 1 ? " (x" + count + ")" : "");
  }
}
