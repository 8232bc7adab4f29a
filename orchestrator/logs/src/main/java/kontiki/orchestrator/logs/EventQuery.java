package kontiki.orchestrator.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of an event search, which the API server and its clients apply alike. Immutable.
 */
public final class EventQuery {
  private static final Set<String> PARAMETERS =
      Set.of("kind", "name", "type", "sinceTime", "pattern", "substring", "ignoreCase");

  private final Map<String, String> parameters;
  private final Instant since;
  private final LogMatcher matcher;

  /**
   * Parses the query parameters of a search. An empty value sets no condition.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public EventQuery(Map<String, String> parameters) {
    this.parameters = new TreeMap<>(parameters);
    this.parameters.values().removeIf(String::isEmpty);
    for (String name : parameters.keySet()) {
      if (!PARAMETERS.contains(name)) {
        throw new IllegalArgumentException(
            "unknown parameter \""
                + name
                + "\": use "
                + String.join(", ", new TreeSet<>(PARAMETERS)));
      }
    }
    Instant time = get("sinceTime").isEmpty() ? Instant.MIN : Timestamps.parse(get("sinceTime"));
    if (time == null) {
      throw new IllegalArgumentException(
          "sinceTime must be an RFC 3339 time, such as 2030-01-31T12:00:00Z");
    }
    boolean fixed = !get("substring").isEmpty();
    if (fixed && !get("pattern").isEmpty()) {
      throw new IllegalArgumentException("give either pattern or substring, not both");
    }
    if (!List.of("", "true", "false").contains(get("ignoreCase"))) {
      throw new IllegalArgumentException("ignoreCase must be true or false");
    }
    this.since = time;
    this.matcher =
        LogMatcher.of(
            get(fixed ? "substring" : "pattern"),
            fixed,
            get("ignoreCase").equals("true"),
            List.of());
  }

  private String get(String name) {
    return parameters.getOrDefault(name, "");
  }

  /**
   * Returns the path and query of the search. An empty namespace means all that the user may read.
   */
  public String path(String namespace) {
    return "/logsearch/v1"
        + (namespace.isEmpty() ? "" : "/namespaces/" + URLEncoder.encode(namespace, UTF_8))
        + "/events?"
        + parameters.entrySet().stream()
            .map(one -> one.getKey() + "=" + URLEncoder.encode(one.getValue(), UTF_8))
            .collect(Collectors.joining("&"));
  }

  /** Returns the earliest time of a matching event, or {@link Instant#MIN}. */
  public Instant since() {
    return since;
  }

  /** Tests a core/v1 Event. The text that is searched is {@code REASON KIND/NAME MESSAGE}. */
  public boolean matches(JsonObject event) {
    return accepts("type", event.string("type"))
        && accepts("kind", event.stringAt("involvedObject", "kind"))
        && accepts("name", event.stringAt("involvedObject", "name"))
        && !EventFields.lastSeen(event).isBefore(since)
        && (matcher.matchesEverything()
            || matcher.matches(
                event.string("reason", "")
                    + " "
                    + EventFields.object(event)
                    + " "
                    + event.string("message", "").strip()));
  }

  private boolean accepts(String parameter, @Nullable String value) {
    return get(parameter).isEmpty() || get(parameter).equals(value);
  }
}
