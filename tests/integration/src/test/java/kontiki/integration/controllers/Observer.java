package kontiki.integration.controllers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * What a client sees that watches the objects of one story on one side. Thread-safe.
 *
 * <p>The key of each fact starts with its sort: {@code state} for a field, {@code created}, {@code
 * deleted}, {@code condition} and {@code verdict} for what happened in this step, and {@code event}
 * for what was reported in any step so far.
 */
final class Observer {
  /** Both sides drop an object's events after 25, and which ones depends on timing. */
  private static final int MAX_EVENTS = 20;

  private record Change(String type, JsonObject object) {}

  private final Normalizer normalizer;
  private final Map<String, JsonObject> objects = new HashMap<>();
  private final Map<String, JsonObject> events = new HashMap<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<Change> eventsOfStep = new ArrayList<>();
  private Map<String, JsonObject> atStart = Map.of();
  private SortedMap<String, String> facts;
  private long lastChangeNanos = System.nanoTime();

  Observer(String namespace) {
    normalizer = new Normalizer(namespace);
  }

  synchronized void see(String type, JsonObject object) {
    facts = null;
    if (object.stringOrEmpty("kind").equals("Event")) {
      events.put(uid(object), object);
      eventsOfStep.add(new Change(type, object));
      return;
    }
    lastChangeNanos = System.nanoTime();
    normalizer.learn(object, type.equals("DELETED"));
    changes.add(new Change(type, object));
    objects.compute(uid(object), (_, _) -> type.equals("DELETED") ? null : object);
  }

  synchronized boolean isQuietFor(Duration duration) {
    return System.nanoTime() - lastChangeNanos > duration.toNanos();
  }

  synchronized void startStep() {
    facts = null;
    atStart = Map.copyOf(objects);
    changes.clear();
    eventsOfStep.clear();
    atStart.values().forEach(object -> changes.add(new Change("EXISTING", object)));
  }

  /**
   * Returns the objects as they were before this step, in an order that is the same on both sides.
   *
   * @param pattern a regular expression for the start of their {@link Normalizer#name}
   */
  synchronized List<JsonObject> select(String pattern) {
    Pattern wanted = Pattern.compile(pattern);
    return atStart.values().stream()
        .filter(object -> wanted.matcher(normalizer.name(object)).lookingAt())
        .map(object -> Map.entry(normalizer.name(object) + normalizer.fields(object), object))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  synchronized List<JsonObject> current() {
    return List.copyOf(objects.values());
  }

  synchronized SortedMap<String, String> facts() {
    if (facts == null) {
      facts = new TreeMap<>();
      objects.values().stream()
          .collect(
              Collectors.groupingBy(
                  normalizer::name,
                  Collectors.mapping(normalizer::fields, Collectors.toCollection(ArrayList::new))))
          .forEach((name, all) -> {
            facts.put("state " + name, "" + all.size());
            Normalizer.putSorted("state " + name, all, facts);
          });
      changes.forEach(this::addChange);
      events.values().forEach(event -> facts.put(eventKey(event), "seen"));
    }
    return facts;
  }

  /** Returns a line for each write of this step, in order, with the fields that it changed. */
  synchronized List<String> writes() {
    Map<String, Map<String, String>> previous = new HashMap<>();
    return Stream.concat(changes.stream(), eventsOfStep.stream())
        .sorted(
            Comparator.comparingLong(change ->
                Long.parseLong(change.object.stringOrEmpty("metadata", "resourceVersion"))))
        .map(change -> describe(change, previous))
        .toList();
  }

  private String describe(Change change, Map<String, Map<String, String>> previous) {
    JsonObject object = change.object;
    if (object.stringOrEmpty("kind").equals("Event")) {
      return eventKey(object);
    }
    SortedMap<String, String> fields = normalizer.fields(object);
    Map<String, String> before = previous.put(uid(object), fields);
    SortedMap<String, String> changed = new TreeMap<>();
    if (before == null) {
      changed.putAll(fields.subMap(".status", ".statut"));
    } else {
      before.keySet().forEach(key -> changed.put(key, "-"));
      changed.putAll(fields);
      changed.entrySet().removeAll(before.entrySet());
    }
    changed.keySet().removeIf(key -> key.matches(".*\\.last(Transition|Update)Time"));
    return "%s %s/%s %s"
        .formatted(change.type, object.string("kind"), object.at("metadata", "name"), changed);
  }

  private void addChange(Change change) {
    JsonObject object = change.object;
    String name = normalizer.name(object);
    if (change.type.matches("ADDED|DELETED")) {
      String key = (change.type.equals("ADDED") ? "created " : "deleted ") + name;
      facts.merge(key, "1", (count, _) -> "" + (Integer.parseInt(count) + 1));
    }
    for (JsonObject one : object.objectOrEmpty("status").objects("conditions")) {
      facts.put(
          "condition %s %s=%s %s"
              .formatted(name, one.string("type"), one.string("status"), one.string("reason", "")),
          "seen");
    }
    JsonObject before = atStart.get(uid(object));
    // A deletion raises the generation too.
    String[] version =
        object.at("metadata", "deletionTimestamp") == null
            ? new String[] {"metadata", "generation"}
            : new String[] {"spec"};
    boolean isNew = before == null || !Objects.equals(before.at(version), object.at(version));
    ReadinessRules.verdicts(object)
        .forEach(verdict ->
            facts.put(
                "verdict %s (%s spec) %s".formatted(name, isNew ? "new" : "same", verdict),
                "seen"));
  }

  /**
   * The size of the steps in which a ReplicaSet is scaled depends on timing, and the case of
   * messages on the version.
   */
  private String eventKey(JsonObject event) {
    String message = event.stringOrEmpty("message").replace("(combined from similar events): ", "");
    return "%s%s %s: %s"
        .formatted(
            eventPrefix(event),
            event.string("type"),
            event.string("reason"),
            normalizer
                .text(message)
                .replaceFirst(" from \\d+ to \\d+$", "")
                .replace('\n', ' ')
                .toLowerCase(Locale.ROOT)
                .strip());
  }

  private String eventPrefix(JsonObject event) {
    JsonObject subject = event.objectOrEmpty("involvedObject");
    return "event %s/%s "
        .formatted(subject.string("kind"), normalizer.text(subject.stringOrEmpty("name")));
  }

  /** Returns the start of the keys of those objects' events that may be incomplete. */
  synchronized List<String> throttledEvents() {
    return events.values().stream()
        .collect(Collectors.groupingBy(event -> event.stringOrEmpty("involvedObject", "uid")))
        .values()
        .stream()
        .filter(
            all -> all.stream().mapToLong(event -> event.integer("count", 1)).sum() >= MAX_EVENTS)
        .map(all -> eventPrefix(all.getFirst()))
        .toList();
  }

  private static String uid(JsonObject object) {
    return object.stringOrEmpty("metadata", "uid");
  }
}
