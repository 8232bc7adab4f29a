package kontiki.orchestrator.cli.client;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import kontiki.orchestrator.api.selector.FieldSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiRequest;

/** Reads a list in pages, so that neither the server nor the client holds it as one response. */
public final class PagedList {
  private static final int PAGE_SIZE = 500;

  private PagedList() {}

  /** Returns a field selector for one value. The name of a Role, for example, needs escaping. */
  public static String fieldEquals(String field, String value) {
    return new FieldSelector(List.of(new FieldSelector.Term(field, true, value))).toString();
  }

  /**
   * Passes each item to the consumer, until it returns false. Throws ApiException if a request
   * fails.
   *
   * @param fieldSelector may be empty
   * @return the list's resource version, from which a watch can continue
   */
  public static String read(
      CtlApiConnection session, String path, String fieldSelector, Predicate<JsonObject> consumer) {
    return readPages(
        session, firstPage(path, fieldSelector), "", CtlApiConnection.JSON, items(consumer));
  }

  /** Like {@link #read}, but asks only for the metadata of each object. */
  public static void readMetadata(
      CtlApiConnection session, String path, String fieldSelector, Predicate<JsonObject> consumer) {
    readPages(
        session,
        firstPage(path, fieldSelector),
        "",
        "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io,application/json",
        items(consumer));
  }

  /**
   * Like {@link #read}, for the objects as they were at a past revision. The path may have a query.
   */
  public static void readAt(
      CtlApiConnection session, String path, long revision, Predicate<JsonObject> consumer) {
    readPages(
        session,
        path + (path.contains("?") ? "&" : "?") + "limit=" + PAGE_SIZE,
        "&resourceVersionMatch=Exact&resourceVersion=" + revision,
        CtlApiConnection.JSON,
        items(consumer));
  }

  /**
   * Like {@link #read}, but passes each page as a server-side Table.
   *
   * @param query encoded query parameters
   */
  public static void readTables(
      CtlApiConnection session, String path, String query, Predicate<JsonObject> consumer) {
    readPages(
        session, path + "?limit=" + PAGE_SIZE + "&" + query, "", CtlApiConnection.TABLE, consumer);
  }

  /**
   * Returns a list or Table with the items or rows of all its pages.
   *
   * @param path may have a query
   */
  public static JsonObject readAll(CtlApiConnection session, String path, String accept) {
    String separator = !path.contains("?") ? "?" : path.matches(".*[?&]") ? "" : "&";
    List<JsonObject> pages = new ArrayList<>();
    readPages(session, path + separator + "limit=" + PAGE_SIZE, "", accept, pages::add);
    JsonObject all = pages.getFirst();
    String key = all.has("rows") ? "rows" : "items";
    pages.stream().skip(1).forEach(page -> all.ensureList(key).addAll(page.objects(key)));
    return all;
  }

  private static Predicate<JsonObject> items(Predicate<JsonObject> consumer) {
    return page -> page.objects("items").stream().allMatch(consumer);
  }

  private static String readPages(
      CtlApiConnection session,
      String request,
      String firstPageOptions,
      String accept,
      Predicate<JsonObject> consumer) {
    return session
        .client()
        .unstructured()
        .readPages(CtlApiConnection.request(request, accept), firstPageOptions, consumer);
  }

  private static String firstPage(String path, String fieldSelector) {
    return path
        + "?limit="
        + PAGE_SIZE
        + (fieldSelector.isEmpty() ? "" : "&fieldSelector=" + ApiRequest.escape(fieldSelector));
  }
}
