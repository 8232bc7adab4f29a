package kontiki.orchestrator.api.apply;

import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The former name of {@link ApplyConfigurationMerger}.
 *
 * @deprecated use {@link ApplyConfigurationMerger}
 */
@Deprecated
public final class Overlay {
  private Overlay() {}

  public static JsonObject lay(StructType type, JsonObject object, JsonObject configuration) {
    return ApplyConfigurationMerger.merge(type, object, configuration);
  }
}
