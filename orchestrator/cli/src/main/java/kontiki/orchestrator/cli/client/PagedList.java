package kontiki.orchestrator.cli.client;

import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;

/** Reads a list in pages, so that neither the server nor the client holds it as one response. */
public final class PagedList {
  private static final int PAGE_SIZE = 500;

  private PagedList() {}

  /**
   * Passes each item to the consumer, until it returns false. Throws ApiException if a request
   * fails.
   *
   * @param fieldSelector may be empty
   * @return the list's resource version, from which a watch can continue
   */
  public static String read(
      CtlApiConnection session, String path, String fieldSelector, Predicate<JsonObject> consumer) {
    String query =
        "?limit="
            + PAGE_SIZE
            + (fieldSelector.isEmpty()
                ? ""
                : "&fieldSelector=" + CtlApiConnection.urlEncode(fieldSelector));
    String next = "";
    while (true) {
      JsonObject page =
          session.get(
              path
                  + query
                  + (next.isEmpty() ? "" : "&continue=" + CtlApiConnection.urlEncode(next)));
      JsonObject metadata = page.ensureObject("metadata");
      next = metadata.string("continue", "");
      if (!page.objects("items").stream().allMatch(consumer) || next.isEmpty()) {
        return metadata.string("resourceVersion", "");
      }
    }
  }
}
