package kontiki.orchestrator.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Computes the field-level differences between two versions of an object. List items are matched by
 * name if all of them have one. Secret values are redacted. Pure.
 */
final class Changes {
  /** Server-managed fields that change on most writes. */
  private static final Set<String> ITS_OWN =
      Set.of("metadata.managedFields", "metadata.resourceVersion", "metadata.generation");

  private static final List<String> NAMES = List.of("name", "type", "key", "ip");

  /**
   * A change to one field.
   *
   * @param path for example {@code spec.template.spec.containers[web].image}
   * @param before null if the field was added
   * @param now null if the field was removed
   */
  record Change(String path, @Nullable Object before, @Nullable Object now) {
    @Override
    public String toString() {
      if (before == null) {
        return "+ " + path + ": " + Json.writeText(now);
      }
      return now == null
          ? "- " + path + ": " + Json.writeText(before)
          : "  " + path + ": " + Json.writeText(before) + " -> " + Json.writeText(now);
    }
  }

  private static final String HIDDEN = "***";

  private final List<Change> found = new ArrayList<>();

  private Changes() {}

  static List<Change> between(JsonObject before, JsonObject now) {
    Changes changes = new Changes();
    changes.objects("", before, now);
    boolean secret = "Secret".equals(now.string("kind")) || "Secret".equals(before.string("kind"));
    return changes.found.stream().map(change -> secret ? hidden(change) : change).toList();
  }

  static JsonArray json(List<Change> changes) {
    JsonArray list = new JsonArray();
    for (Change one : changes) {
      list.add(JsonObject.of("path", one.path(), "before", one.before(), "now", one.now()));
    }
    return list;
  }

  /** Also redacts annotations, because last-applied-configuration can contain the whole Secret. */
  private static Change hidden(Change change) {
    boolean tells =
        change.path().startsWith("data")
            || change.path().equals("metadata")
            || change.path().startsWith("metadata.annotations");
    return tells
        ? new Change(
            change.path(),
            change.before() == null ? null : HIDDEN,
            change.now() == null ? null : HIDDEN)
        : change;
  }

  private void values(String path, @Nullable Object before, @Nullable Object now) {
    if (Objects.equals(before, now) || ITS_OWN.contains(path)) {
      return;
    }
    if (before instanceof JsonObject old && now instanceof JsonObject young) {
      objects(path + ".", old, young);
    } else if (before instanceof JsonArray old && now instanceof JsonArray young) {
      lists(path, old, young);
    } else {
      found.add(new Change(path, before, now));
    }
  }

  private void objects(String prefix, JsonObject before, JsonObject now) {
    Set<String> keys = new TreeSet<>(before.keys());
    keys.addAll(now.keys());
    for (String key : keys) {
      String name = key.matches("[\\w-]+") ? key : '"' + key + '"';
      values(prefix + name, before.get(key), now.get(key));
    }
  }

  private void lists(String path, JsonArray before, JsonArray now) {
    Map<String, Object> old = named(before);
    Map<String, Object> young = named(now);
    if (old.size() != before.size() || young.size() != now.size()) {
      found.add(new Change(path, before, now));
      return;
    }
    Set<String> names = new TreeSet<>(old.keySet());
    names.addAll(young.keySet());
    for (String name : names) {
      values(path + "[" + name + "]", old.get(name), young.get(name));
    }
  }

  /** Indexes the items by name, omitting those without one. */
  private static Map<String, Object> named(JsonArray list) {
    Map<String, Object> out = new LinkedHashMap<>();
    for (Object item : list) {
      if (item instanceof JsonObject object) {
        NAMES.stream()
            .map(object::string)
            .filter(Objects::nonNull)
            .findFirst()
            .ifPresent(name -> out.put(name, object));
      }
    }
    return out;
  }
}
