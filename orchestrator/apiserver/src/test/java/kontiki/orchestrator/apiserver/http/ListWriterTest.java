package kontiki.orchestrator.apiserver.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectReader.ObjectList;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares lists that are written item by item with the encoding of the whole tree. */
class ListWriterTest {
  private static final ResourceType CONFIG_MAPS = type("", "v1", "configmaps");

  private final TableConverter tables =
      new TableConverter(() -> Instant.parse("2026-01-02T03:04:05Z"));

  private static ResourceType type(String group, String version, String plural) {
    ResourceType type = ResourceCatalog.builtin().byPlural(group, version, plural);
    assertThat(type).isNotNull();
    return type;
  }

  /** Includes newlines, blank lines and quotes, which indentation could break. */
  private static CachedObject configMap(int number) {
    JsonObject metadata =
        JsonObject.of(
            "name",
            "m" + number,
            "namespace",
            "default",
            "creationTimestamp",
            "2026-01-02T03:04:00Z");
    JsonObject data =
        JsonObject.of("text", " first\n\n  \"third\"\n" + "\n".repeat(number), "empty", "");
    JsonObject object =
        JsonObject.of("kind", "ConfigMap", "apiVersion", "v1", "metadata", metadata, "data", data);
    byte[] stored = Json.write(object);
    String key = "/registry/core/configmaps/default/m" + number;
    return CachedObject.of(new Storage.Entry(key, stored, 10 + number), tree -> Map.of());
  }

  private static ObjectList list(int count) {
    List<CachedObject> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      items.add(configMap(i));
    }
    return new ObjectList(items, 99, count > 1 ? "more" : "", null);
  }

  private byte[] written(ResponseFormat format, ObjectList list) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new ListWriter(CONFIG_MAPS, format, list).write(out, tables, "");
    return out.toByteArray();
  }

  private static JsonObject whole(
      String kind, String apiVersion, ObjectList list, Function<JsonObject, JsonObject> shown) {
    JsonArray items = new JsonArray();
    list.items().forEach(item -> items.append(shown.apply(item.tree())));
    JsonObject metadata = JsonObject.of("resourceVersion", "99");
    if (!list.continueToken().isEmpty()) {
      metadata.put("continue", list.continueToken());
    }
    return JsonObject.of(
        "kind", kind, "apiVersion", apiVersion, "metadata", metadata, "items", items);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void matchesEncodingOfWholeTree(int count) throws IOException {
    ObjectList list = list(count);
    for (ResponseFormat.Media media : ResponseFormat.Media.values()) {
      for (boolean pretty : List.of(false, true)) {
        ResponseFormat objects = new ResponseFormat(media, ResponseFormat.View.WHOLE, "", pretty);
        JsonObject tree =
            whole(
                "ConfigMapList",
                "v1",
                list,
                item -> {
                  item.remove("kind");
                  item.remove("apiVersion");
                  return item;
                });
        assertThat(written(objects, list))
            .as("%s", objects)
            .isEqualTo(ResponseWriter.encode(objects, tree));
        ResponseFormat partial =
            new ResponseFormat(media, ResponseFormat.View.PARTIAL, "v1", pretty);
        JsonObject partials =
            whole(
                "PartialObjectMetadataList",
                "meta.k8s.io/v1",
                list,
                item -> ResponseWriter.partial(item, partial));
        assertThat(written(partial, list))
            .as("%s", partial)
            .isEqualTo(ResponseWriter.encode(partial, partials));
      }
    }
  }

  @Test
  void tableHasOneRowPerItem() throws IOException {
    ResponseFormat format =
        new ResponseFormat(ResponseFormat.Media.JSON, ResponseFormat.View.TABLE, "v1", false);
    JsonObject table = Json.parseObject(written(format, list(3)));
    assertThat(table.string("kind", "")).isEqualTo("Table");
    assertThat(table.ensureObject("metadata").string("continue", "")).isEqualTo("more");
    JsonArray rows = (JsonArray) table.get("rows");
    assertThat(rows).isNotNull();
    assertThat(rows.objects().stream().map(row -> String.valueOf(row.get("cells"))).toList())
        .isEqualTo(
            List.of("m0", "m1", "m2").stream()
                .map(name -> String.valueOf(JsonArray.of(name, 2L, "5s")))
                .toList());
  }

  /** The bytes are already in the cache, so a long list must not copy them again. */
  @ParameterizedTest
  @EnumSource(
      value = ResponseFormat.Media.class,
      names = {"JSON", "PROTOBUF"})
  void usesLittleMemory(ResponseFormat.Media media) throws IOException {
    ObjectList list = list(2_000);
    ResponseFormat format = new ResponseFormat(media, ResponseFormat.View.WHOLE, "", false);
    int size = written(format, list).length;
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    new ListWriter(CONFIG_MAPS, format, list).write(OutputStream.nullOutputStream(), tables, "");
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(allocated).isLessThan(size / 2);
  }
}
