package kontiki.orchestrator.api.openapi;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * An OpenAPI operation: one HTTP method on one path.
 *
 * @param method the HTTP method, in lower case
 * @param id the unique operationId
 * @param action the verb, published as x-kubernetes-action
 * @param consumes the media types of the request body
 * @param body a reference to the request schema, or null if there is no body
 * @param response a reference to the response schema, or null for plain text
 */
record OpenApiOperation(
    String path,
    String method,
    String id,
    String action,
    String description,
    JsonObject kind,
    List<Parameter> parameters,
    List<String> consumes,
    @Nullable JsonObject body,
    @Nullable JsonObject response) {
  /** A query parameter. */
  record Parameter(String name, String type, String description) {}
}
