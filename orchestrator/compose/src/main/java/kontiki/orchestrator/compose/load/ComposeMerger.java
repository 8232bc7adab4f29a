package kontiki.orchestrator.compose.load;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;

/** Merges normalized files or services by the rules of the Compose Specification. */
final class ComposeMerger {
  private ComposeMerger() {}

  /** Merges {@code later} into {@code earlier}. The result has no {@code !reset} entries left. */
  static ComposeNode merge(ComposeNode earlier, ComposeNode later, KeySchema schema) {
    if (schema.type().equals("words") || schema.type().equals("test")) {
      return later;
    }
    ComposeNode base =
        later.tag() == ComposeNode.MergeTag.OVERRIDE ? later.withValue(null) : earlier;
    if (later.isList() && !schema.type().equals("any")) {
      Map<Object, ComposeNode> items = new LinkedHashMap<>();
      Stream.concat(base.items().stream(), later.items().stream())
          .filter(item -> item.tag() != ComposeNode.MergeTag.RESET)
          .forEach(item -> items.put(identity(item, schema), item));
      return later.withItems(List.copyOf(items.values()));
    }
    if (!later.isMap()) {
      return later.isSet() || !base.isSet() ? later : base;
    }
    Map<String, ComposeNode> entries = new LinkedHashMap<>(base.entries());
    later
        .entries()
        .forEach((key, child) -> {
          if (child.tag() == ComposeNode.MergeTag.RESET) {
            entries.remove(key);
          } else {
            entries.put(
                key,
                schema.child(key).map(type -> merge(base.get(key), child, type)).orElse(child));
          }
        });
    return later.withEntries(entries);
  }

  /** A later item replaces an earlier one that has the same identity. */
  private static Object identity(ComposeNode item, KeySchema list) {
    if (list.type().equals("ports")) {
      return Stream.of("host_ip", "published", "target", "protocol")
          .map(key -> item.get(key).text())
          .toList();
    }
    if (list.child("*").filter(type -> type.type().equals("reference")).isPresent()) {
      return item.get("target").or(item.get("source")).text().replaceFirst("^/(run/secrets/)?", "");
    }
    return Json.writeText(item.get("target").or(item.get("source")).or(item).toJson(text -> text));
  }
}
