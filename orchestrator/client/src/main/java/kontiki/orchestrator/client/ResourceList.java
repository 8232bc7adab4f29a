package kontiki.orchestrator.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a list request.
 *
 * @param resourceVersion the version of the collection, from which a watch can start
 * @param continueToken the token for the next page, or null on the last page
 */
public record ResourceList<T>(
    List<T> items, String resourceVersion, @Nullable String continueToken) {
  public ResourceList {
    items = List.copyOf(items);
  }
}
