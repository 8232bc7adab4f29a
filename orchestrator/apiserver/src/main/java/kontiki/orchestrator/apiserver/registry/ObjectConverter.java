package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Converts objects between versions of their kind. Among the built-in kinds, only Events and
 * HorizontalPodAutoscalers have versions with different fields. Conversion by a CRD's webhook can
 * block and fail; everything else is pure.
 */
public final class ObjectConverter {
  private ObjectConverter() {}

  /** Converts an object to a version. Returns the same instance if it already has that version. */
  public static JsonObject convert(JsonObject object, ResourceType to) {
    return isInVersion(object, to) ? object : convertAll(List.of(object), to).getFirst();
  }

  /** Converts objects to one version, in order, with a single call to the converter. */
  public static List<JsonObject> convertAll(List<JsonObject> objects, ResourceType to) {
    CustomVersion custom = to.custom();
    List<JsonObject> toConvert = objects.stream().filter(each -> !isInVersion(each, to)).toList();
    if (toConvert.isEmpty()) {
      return objects;
    }
    Iterator<JsonObject> converted =
        custom == null
            ? toConvert.stream().map(each -> convertBuiltin(each, to)).iterator()
            : custom.converter().convert(toConvert, to.apiVersion()).iterator();
    List<JsonObject> all = new ArrayList<>(objects.size());
    for (JsonObject each : objects) {
      if (isInVersion(each, to)) {
        all.add(each);
      } else {
        JsonObject next = converted.next();
        all.add(custom == null ? next : ObjectPruningAndDefaulting.normalize(to, next));
      }
    }
    return all;
  }

  private static boolean isInVersion(JsonObject object, ResourceType type) {
    return object.string("apiVersion", "").equals(type.apiVersion());
  }

  private static JsonObject convertBuiltin(JsonObject object, ResourceType to) {
    return switch (to.kind()) {
      case "Event" ->
          ObjectPruningAndDefaulting.normalize(to, EventConversion.convert(object, to.group()));
      case "HorizontalPodAutoscaler" -> HpaConversion.convert(object, to.version());
      default -> object.deepCopy().put("apiVersion", to.apiVersion());
    };
  }
}
