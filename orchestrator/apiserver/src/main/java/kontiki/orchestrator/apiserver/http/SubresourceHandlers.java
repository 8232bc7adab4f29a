package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import org.jspecify.annotations.Nullable;

/** The handlers for subresources and virtual resources that are not plain reads and writes. */
public final class SubresourceHandlers {
  /** Handles one subresource or virtual resource. */
  @FunctionalInterface
  public interface Handler {
    /** Serves a request. The subresource is null for a virtual resource. */
    void serve(ApiRequest request, ResourceCall call, @Nullable Subresource subresource)
        throws IOException, InterruptedException;
  }

  private final Map<String, Handler> handlers = new HashMap<>();

  /**
   * @param key for example {@code pods/binding} or {@code
   *     subjectaccessreviews.authorization.k8s.io}; a {@code *} in place of the resource matches
   *     all resources
   */
  public SubresourceHandlers with(String key, Handler handler) {
    handlers.put(key, handler);
    return this;
  }

  @Nullable Handler find(String groupResource, String subresource) {
    if (subresource.isEmpty()) {
      return handlers.get(groupResource);
    }
    Handler specific = handlers.get(groupResource + "/" + subresource);
    return specific != null ? specific : handlers.get("*/" + subresource);
  }
}
