package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;

/**
 * Generates API requests of many verbs, formats, shapes and sizes for the objects of one client.
 */
final class SizedRequestGenerator {
  private static final String JSON = "application/json";

  /** Stands for a resource version that the client has seen earlier. */
  static final String PAST_VERSION = "PAST";

  private static final int NAMES = 12;
  private static final List<Kind> KINDS =
      List.of(
          new Kind("v1", "ConfigMap", "configmaps"),
          new Kind("v1", "Pod", "pods"),
          new Kind("rbac.authorization.k8s.io/v1", "Role", "roles"),
          new Kind("example.com/v1", "Note", "notes"));

  private record Kind(String apiVersion, String name, String plural) {
    String root() {
      return (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion;
    }

    boolean hasProtobuf() {
      return KubernetesProtobuf.supports(apiVersion, name);
    }
  }

  /** A request, and the path of the object that it may change. */
  static final class Request {
    final String method;
    final String path;
    final String object;
    final String mediaType;
    final byte[] body;

    Request(String method, String path, String object, String mediaType, byte[] body) {
      this.method = method;
      this.path = path;
      this.object = object;
      this.mediaType = mediaType;
      this.body = body;
    }

    @Override
    public String toString() {
      String start = new String(body, 0, Math.min(body.length, 200), UTF_8);
      return "%s %s (%s, %d bytes): %s".formatted(method, path, mediaType, body.length, start);
    }
  }

  private final Random random;
  private final String namespace;

  SizedRequestGenerator(Random random, String namespace) {
    this.random = random;
    this.namespace = namespace;
  }

  /** Returns reads that the client will leave unread. */
  UnreadRequests.Burst nextBurst() {
    Kind kind = pick(KINDS);
    String own = kind.root() + "/namespaces/" + namespace + "/" + kind.plural;
    String all = kind.root() + "/" + kind.plural;
    String path =
        pick(
            List.of(
                own + "/o" + random.nextInt(NAMES), own, all, own + "?watch=1", all + "?watch=1"));
    return new UnreadRequests.Burst(
        "slow-" + namespace, path, accept(kind), (int) Math.pow(2, random.nextDouble(9)));
  }

  private String accept(Kind kind) {
    return pick(
        List.of(
            JSON,
            JSON + ";as=Table;v=v1;g=meta.k8s.io",
            "application/yaml",
            kind.hasProtobuf() ? KubernetesProtobuf.MEDIA_TYPE : JSON));
  }

  /** Returns a request about a CRD or an admission policy. */
  private Request compiled() {
    CompiledObjects shape = pick(List.of(CompiledObjects.values()));
    String name = namespace + "-" + random.nextInt(2);
    Request create = shape.create(name, (int) Math.pow(shape.maxParts, random.nextDouble()));
    return switch (random.nextInt(8)) {
      case 0, 1 -> new Request("DELETE", create.object, create.object, JSON, new byte[0]);
      case 2 -> CompiledObjects.bind(name);
      case 3 -> new Request("GET", "/openapi/v2", create.object, JSON, new byte[0]);
      default -> create;
    };
  }

  Request next() {
    if (random.nextInt(20) == 0) {
      return compiled();
    }
    Kind kind = pick(KINDS);
    String root = kind.root();
    String collection = root + "/namespaces/" + namespace + "/" + kind.plural;
    String name = "o" + random.nextInt(NAMES);
    String path = collection + "/" + name;
    return switch (random.nextInt(13)) {
      case 0, 1, 2, 3, 4 -> write("POST", collection, path, kind, object(kind, name));
      case 5 -> write("PUT", path, path, kind, object(kind, name));
      case 6 -> patch(path, "", "merge-patch+json", Json.write(object(kind, name)));
      case 7 ->
          patch(
              path,
              "?fieldManager=test&force=true",
              "apply-patch+yaml",
              Json.write(object(kind, name)));
      case 8 -> patch(path, "", "json-patch+json", Json.write(copies()));
      case 9 -> new Request("POST", collection, path, "application/yaml", aliases(kind, name));
      case 11 -> new Request("POST", collection, path, JSON, duplicates());
      case 10 -> new Request("DELETE", path, path, JSON, new byte[0]);
      default -> {
        String list = pick(List.of(collection, root + "/" + kind.plural));
        String query = pick(List.of("", "", "?limit=5&resourceVersion=" + PAST_VERSION));
        yield new Request("GET", list + query, path, accept(kind), new byte[0]);
      }
    };
  }

  private Request write(String method, String path, String target, Kind kind, JsonObject object) {
    String type =
        pick(
            List.of(
                JSON,
                "application/yaml",
                kind.hasProtobuf() ? KubernetesProtobuf.MEDIA_TYPE : JSON));
    byte[] body =
        type.equals(KubernetesProtobuf.MEDIA_TYPE)
            ? KubernetesProtobuf.encode(object)
            : Json.write(object);
    return new Request(method, path, target, type, body);
  }

  private static Request patch(String path, String query, String type, byte[] body) {
    return new Request("PATCH", path + query, path, "application/" + type, body);
  }

  private JsonObject object(Kind kind, String name) {
    JsonObject object =
        JsonObject.of(
            "kind",
            kind.name,
            "apiVersion",
            kind.apiVersion,
            "metadata",
            JsonObject.of("name", name));
    int bytes = size();
    boolean isText = random.nextInt(3) > 0;
    return switch (kind.name) {
      case "ConfigMap" ->
          object.put("data", isText ? JsonObject.of("a", text(bytes)) : keys(bytes));
      case "Pod" -> {
        JsonObject container =
            JsonObject.of(
                "name", "c", "image", "i", "args", JsonArray.of(text(isText ? bytes : 1)));
        JsonArray tolerations =
            items(isText ? 1 : bytes / 24, _ -> JsonObject.of("operator", "Exists"));
        yield object.put(
            "spec",
            JsonObject.of(
                "containers",
                JsonArray.of(container),
                "tolerations",
                tolerations,
                "serviceAccountName",
                "default"));
      }
      // Each empty rule has several validation errors.
      case "Role" -> object.put("rules", items(bytes / 3, _ -> new JsonObject()));
      default ->
          object.put(
              "spec",
              isText
                  ? text(bytes)
                  : random.nextBoolean() ? keys(bytes) : items(bytes / 3, _ -> new JsonObject()));
    };
  }

  /** Half of the sizes are near the limit for an object. The others go from 1 byte to 4 MiB. */
  private int size() {
    return random.nextBoolean()
        ? random.nextInt(500_000, 1_040_000)
        : (int) Math.pow(2, random.nextDouble(22));
  }

  private String text(int bytes) {
    return pick(List.of("", "", "\u0416", "<".repeat(bytes / 64))) + "x".repeat(bytes);
  }

  private static JsonObject keys(int bytes) {
    JsonObject keys = new JsonObject();
    for (int i = 0; i < bytes / 12; i++) {
      keys.append("k" + i, "");
    }
    return keys;
  }

  private static JsonArray items(int count, IntFunction<Object> item) {
    JsonArray items = new JsonArray(count);
    for (int i = 0; i < count; i++) {
      items.append(item.apply(i));
    }
    return items;
  }

  /** Returns a small JSON patch that doubles a value many times. */
  private JsonArray copies() {
    return items(
        random.nextInt(1, 24),
        i ->
            i == 0
                ? JsonObject.of(
                    "op", "add", "path", "/copies", "value", JsonArray.of(new JsonObject()))
                : JsonObject.of("op", "copy", "from", "/copies", "path", "/copies/-"));
  }

  /** Returns JSON with many duplicate fields below a long key. */
  private byte[] duplicates() {
    String fields = "\"a\":0,".repeat(random.nextInt(10_000));
    return "{\"%s\":{%s\"a\":0}}"
        .formatted("k".repeat(random.nextInt(100_000)), fields)
        .getBytes(UTF_8);
  }

  /** Returns a small YAML document that doubles a value many times. */
  private byte[] aliases(Kind kind, String name) {
    StringBuilder yaml =
        new StringBuilder(
            "kind: %s\napiVersion: %s\nmetadata: {name: %s}\na0: &a0 {}\n"
                .formatted(kind.name, kind.apiVersion, name));
    for (int i = 1, levels = random.nextInt(24); i <= levels; i++) {
      yaml.append("a%1$d: &a%1$d [*a%2$d, *a%2$d]\n".formatted(i, i - 1));
    }
    return yaml.toString().getBytes(UTF_8);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
