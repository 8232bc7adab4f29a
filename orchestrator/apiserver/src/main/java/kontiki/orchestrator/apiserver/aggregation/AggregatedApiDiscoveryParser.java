package kontiki.orchestrator.apiserver.aggregation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.tree.JsonObject;

/** Converts an aggregated API server's discovery response to resource types. Pure. */
final class AggregatedApiDiscoveryParser {
  private AggregatedApiDiscoveryParser() {}

  /** Parses the {@code APIResourceList} of a version. */
  static List<ResourceType> parse(GroupVersion version, JsonObject list) {
    Map<String, List<Subresource>> subresources = new LinkedHashMap<>();
    for (JsonObject each : list.objects("resources")) {
      String[] name = each.string("name", "").split("/", 2);
      List<Subresource> known = subresources.computeIfAbsent(name[0], key -> new ArrayList<>());
      if (name.length == 2) {
        known.add(
            new Subresource(
                name[1],
                each.string("group", version.group()),
                each.string("version", version.version()),
                each.string("kind", ""),
                each.strings("verbs")));
      }
    }
    List<ResourceType> types = new ArrayList<>();
    for (JsonObject each : list.objects("resources")) {
      String name = each.string("name", "");
      if (!name.isEmpty() && name.indexOf('/') < 0) {
        types.add(
            new ResourceType(
                version.group(),
                version.version(),
                each.string("kind", ""),
                name,
                each.string("singularName", ""),
                each.strings("shortNames"),
                each.bool("namespaced"),
                each.strings("verbs"),
                each.strings("categories"),
                subresources.getOrDefault(name, List.of()),
                null));
      }
    }
    return types;
  }
}
