package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.apiserver.registry.Call;
import org.jspecify.annotations.Nullable;

/** The handlers for subresources and virtual resources that are not plain reads and writes. */
public final class Subresources {
  /** Handles one subresource or virtual resource. */
  @FunctionalInterface
  public interface Handler {
    /**
     * @param part the subresource, or null for a virtual resource
     */
    void serve(ApiRequest request, Call call, @Nullable Subresource part)
        throws IOException, InterruptedException;
  }

  private final Map<String, Handler> handlers = new HashMap<>();

  /**
   * @param key for example {@code pods/binding} or {@code
   *     subjectaccessreviews.authorization.k8s.io}; a {@code *} in place of the resource matches
   *     all resources
   */
  public Subresources with(String key, Handler handler) {
    handlers.put(key, handler);
    return this;
  }

  @Nullable Handler find(String groupResource, String subresource) {
    if (subresource.isEmpty()) {
      return handlers.get(groupResource);
    }
    Handler own = handlers.get(groupResource + "/" + subresource);
    return own != null ? own : handlers.get("*/" + subresource);
  }
}
