package kontiki.orchestrator.apiserver.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.storage.UnreadableValue;

/** Describes the stored objects that this server cannot decrypt or decode. Thread-safe. */
public record UnreadableObjectReport(ResourceRegistry registry) {
  /** A missing encryption key can affect thousands, which must not hide other resources. */
  private static final int MAX_OBJECTS_PER_RESOURCE = 100;

  List<JsonObject> items() {
    return registry.catalog().types().stream()
        .filter(registry::isStored)
        .collect(
            Collectors.toMap(
                type -> registry.resource(type).prefix(),
                type -> type,
                (first, _) -> first,
                TreeMap::new))
        .values()
        .stream()
        .flatMap(this::itemsOf)
        .toList();
  }

  private Stream<JsonObject> itemsOf(ResourceType type) {
    StoredResource resource = registry.resource(type);
    return resource.cache().unreadable().under("").stream()
        .limit(MAX_OBJECTS_PER_RESOURCE)
        .map(value -> item(type, value.key().substring(resource.prefix().length()), value));
  }

  private static JsonObject item(ResourceType type, String keySuffix, UnreadableValue value) {
    int slash = keySuffix.indexOf('/');
    String namespace = slash < 0 ? "" : keySuffix.substring(0, slash);
    String name = keySuffix.substring(slash + 1);
    String path =
        "/%s/%s%s/%s/%s"
            .formatted(
                type.group().isEmpty() ? "api" : "apis",
                type.apiVersion(),
                namespace.isEmpty() ? "" : "/namespaces/" + encode(namespace),
                type.plural(),
                encode(name));
    return new JsonObject()
        .put("apiVersion", type.apiVersion())
        .put("kind", type.kind())
        .put("namespace", namespace)
        .put("name", name)
        .put("key", value.key())
        .put("path", path)
        .put("reason", value.reason())
        .put("undecryptable", value.step() == UnreadableValue.Step.DECRYPTION);
  }

  /** The result is also safe between single quotes in a shell. */
  private static String encode(String segment) {
    return URLEncoder.encode(segment, UTF_8).replace("+", "%20");
  }
}
