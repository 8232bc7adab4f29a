package kontiki.orchestrator.apiserver.registry;

import java.util.function.Function;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;

/** Parses resource versions, which are datastore revisions in decimal. Pure. */
public final class ResourceVersions {
  private ResourceVersions() {}

  /** Rejects an update that is based on another version of the object than the stored one. */
  static void checkCurrent(ResourceCall call, JsonObject next, JsonObject old) {
    String expected = ObjectMetadataAccessor.resourceVersion(next);
    if (!expected.equals(ObjectMetadataAccessor.resourceVersion(old)) && parse(expected) != 0) {
      throw call.modified();
    }
  }

  /** Returns the revision of a resource version, or 0 if it is empty. Fails with status 500. */
  public static long parse(String text) {
    return parse(text, ApiErrors::unclassified);
  }

  /** Like {@link #parse(String)}, but fails with status 400, as Kubernetes does only for lists. */
  static long parseForList(String text) {
    return parse(text, ApiErrors::badRequest);
  }

  private static long parse(String text, Function<String, StatusException> error) {
    if (text.isEmpty()) {
      return 0;
    }
    try {
      long revision = Long.parseLong(text);
      if (revision >= 0) {
        return revision;
      }
    } catch (NumberFormatException e) {
      // Reported below, like a negative number.
    }
    throw error.apply(
        "resourceVersion: Invalid value: \"" + text + "\": must be a non-negative integer");
  }
}
