package kontiki.orchestrator.apiserver.http;

import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Function;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.table.TableLayout;
import kontiki.orchestrator.api.table.Tables;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** Converts objects to rows of a {@code meta.k8s.io Table}, which kubectl prints. Thread-safe. */
public final class TableConverter {
  private final InstantSource clock;

  public TableConverter(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns a table of objects, which must be in the type's version. */
  JsonObject of(ApiRequest request, ResourceType type, ResponseFormat format, JsonArray objects) {
    JsonObject metadata = new JsonObject();
    if (!objects.isEmpty()) {
      String version = objects.objects().getFirst().stringAt("metadata", "resourceVersion");
      metadata.putUnlessNull("resourceVersion", version);
    }
    JsonArray rows = new JsonArray(objects.size());
    Function<JsonObject, JsonObject> row =
        rowMapper(type, format, request.query().get("includeObject"));
    objects.objects().forEach(object -> rows.append(row.apply(object)));
    return header(type, format, metadata).put("rows", rows);
  }

  /** Returns a table without rows. */
  JsonObject header(ResourceType type, ResponseFormat format, JsonObject metadata) {
    return new JsonObject()
        .put("kind", "Table")
        .put("apiVersion", "meta.k8s.io/" + format.version())
        .put("metadata", metadata)
        .put("columnDefinitions", layout(type).columnDefinitions());
  }

  /**
   * Returns a function that converts an object in the type's version to a row, with ages relative
   * to now.
   *
   * @param include None, Object, or any other value for the object's metadata
   */
  Function<JsonObject, JsonObject> rowMapper(
      ResourceType type, ResponseFormat format, String include) {
    TableLayout layout = layout(type);
    Instant now = clock.instant();
    return object ->
        new JsonObject()
            .put("cells", layout.cells(object, now))
            .put(
                "object",
                switch (include) {
                  case "None" -> null;
                  case "Object" -> object;
                  default -> ResponseWriter.partial(object, format);
                });
  }

  private static TableLayout layout(ResourceType type) {
    CustomVersion custom = type.custom();
    return custom == null ? Tables.of(type.group(), type.kind()) : custom.table();
  }
}
