package kontiki.orchestrator.api.openapi;

import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The former name of {@link OpenApiV2Merger}.
 *
 * @deprecated use {@link OpenApiV2Merger}
 */
@Deprecated
public final class JoinedDocuments {
  private JoinedDocuments() {}

  public static void join(JsonObject document, JsonObject other, GroupVersion version) {
    OpenApiV2Merger.merge(document, other, version);
  }
}
