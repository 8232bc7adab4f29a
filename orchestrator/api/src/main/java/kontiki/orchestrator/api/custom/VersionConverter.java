package kontiki.orchestrator.api.custom;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Converts custom resources between the versions of their CRD. Converters that behave the same are
 * equal. Thread-safe.
 */
@FunctionalInterface
public interface VersionConverter {
  /** The conversion strategy None, which changes only the apiVersion. */
  VersionConverter NONE =
      (objects, apiVersion) ->
          objects.stream().map(each -> each.deepCopy().put("apiVersion", apiVersion)).toList();

  /**
   * Converts objects to another version.
   *
   * @param objects the objects, which are not modified
   * @param apiVersion the target group and version, which none of the objects already has
   * @return the converted objects in the same order
   */
  List<JsonObject> convert(List<JsonObject> objects, String apiVersion);
}
