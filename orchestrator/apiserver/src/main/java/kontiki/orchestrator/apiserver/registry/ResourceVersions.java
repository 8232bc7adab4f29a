package kontiki.orchestrator.apiserver.registry;

import kontiki.orchestrator.apiserver.status.ApiErrors;

/** Parses resource versions, which are datastore revisions in decimal. Pure. */
public final class ResourceVersions {
  private ResourceVersions() {}

  /** Returns the revision of a resource version, or 0 if it is empty. */
  public static long parse(String text) {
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
    throw ApiErrors.badRequest(
        "resourceVersion: Invalid value: \"" + text + "\": must be a non-negative integer");
  }
}
