package kontiki.orchestrator.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The options of a list or watch request, as in {@code metav1.ListOptions}. Null fields are
 * omitted.
 *
 * @param limit the maximum number of items per response, or 0 for all
 * @param timeoutSeconds when the server closes a watch, or 0 for the server's default
 */
public record ListOptions(
    @Nullable String labelSelector,
    @Nullable String fieldSelector,
    @Nullable String resourceVersion,
    @Nullable String resourceVersionMatch,
    @Nullable String continueToken,
    int limit,
    int timeoutSeconds,
    boolean bookmarks) {
  public static final ListOptions ALL = new ListOptions(null, null, null, null, null, 0, 0, false);

  public static ListOptions labels(String selector) {
    return new ListOptions(selector, null, null, null, null, 0, 0, false);
  }

  public static ListOptions fields(String selector) {
    return new ListOptions(null, selector, null, null, null, 0, 0, false);
  }

  public ListOptions page(int size, @Nullable String token) {
    return new ListOptions(
        labelSelector,
        fieldSelector,
        token == null ? resourceVersion : null,
        resourceVersionMatch,
        token,
        size,
        timeoutSeconds,
        bookmarks);
  }

  public ListOptions from(@Nullable String version) {
    return new ListOptions(
        labelSelector, fieldSelector, version, null, null, limit, timeoutSeconds, bookmarks);
  }

  /** Returns options for a watch with bookmarks and a timeout, starting after the version. */
  public ListOptions watchFrom(@Nullable String version, int seconds) {
    return new ListOptions(labelSelector, fieldSelector, version, null, null, 0, seconds, true);
  }

  String query(boolean watch) {
    StringBuilder out = new StringBuilder();
    if (watch) {
      add(out, "watch", "true");
    }
    add(out, "labelSelector", labelSelector);
    add(out, "fieldSelector", fieldSelector);
    add(out, "resourceVersion", resourceVersion);
    add(out, "resourceVersionMatch", resourceVersionMatch);
    add(out, "continue", continueToken);
    add(out, "limit", limit > 0 ? Integer.toString(limit) : null);
    add(out, "timeoutSeconds", timeoutSeconds > 0 ? Integer.toString(timeoutSeconds) : null);
    add(out, "allowWatchBookmarks", bookmarks ? "true" : null);
    return out.toString();
  }

  private static void add(StringBuilder out, String name, @Nullable String value) {
    if (value != null) {
      out.append(out.isEmpty() ? '?' : '&').append(name).append('=');
      out.append(URLEncoder.encode(value, StandardCharsets.UTF_8));
    }
  }
}
