package kontiki.orchestrator.apiserver.registry;

import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/**
 * The pagination and resource version options of a list.
 *
 * @param hasSelector whether a selector filters the objects
 * @param name the name that the field selector requires; empty if it requires none
 * @param limit the maximum number of objects; 0 for no limit
 * @param match the resourceVersionMatch parameter; empty if absent
 */
public record ListOptions(
    boolean hasSelector,
    String name,
    int limit,
    String continueToken,
    String resourceVersion,
    String match) {

  public boolean isExact() {
    return match.equals("Exact");
  }

  /** Rejects contradictory combinations. */
  void validate() {
    if (match.isEmpty()) {
      if (!continueToken.isEmpty() && !resourceVersion.isEmpty() && !resourceVersion.equals("0")) {
        throw ApiErrors.badRequest(
            "specifying resource version is not allowed when using continue");
      }
      return;
    }
    if (resourceVersion.isEmpty()) {
      throw ApiErrors.invalidListOptions(
          "resourceVersionMatch is forbidden unless resourceVersion is provided");
    }
    if (!continueToken.isEmpty()) {
      throw ApiErrors.invalidListOptions(
          "resourceVersionMatch is forbidden when continue is provided");
    }
    if (!isExact() && !match.equals("NotOlderThan")) {
      throw ApiErrors.invalidListOptions(
          new FieldError(
              FieldError.Type.NOT_SUPPORTED,
              "resourceVersionMatch",
              match,
              "supported values: \"Exact\", \"NotOlderThan\""));
    }
    if (isExact() && resourceVersion.equals("0")) {
      throw ApiErrors.invalidListOptions(
          "resourceVersionMatch \"Exact\" is forbidden for resourceVersion \"0\"");
    }
  }
}
