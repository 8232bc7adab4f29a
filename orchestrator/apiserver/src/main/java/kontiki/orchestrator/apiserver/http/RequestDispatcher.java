package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/** Routes an authorized request to its handler. Thread-safe. */
public final class RequestDispatcher {
  /** A handler for paths that the registry does not serve. */
  @FunctionalInterface
  public interface PathRoute {
    /**
     * @return true if this route serves the path and has sent a response
     */
    boolean serve(ApiRequest request) throws IOException, InterruptedException;
  }

  private static final Pattern API_VERSION_PATH = Pattern.compile("/(api|apis/[^/]+)/[^/]+/?");

  private final List<PathRoute> extraRoutes;
  private final PathRoute paths;
  private final ResourceRoutes resources;

  /**
   * @param extraRoutes routes for groups that are not in the registry; tried first, in order
   */
  public RequestDispatcher(List<PathRoute> extraRoutes, PathRoute paths, ResourceRoutes resources) {
    this.extraRoutes = List.copyOf(extraRoutes);
    this.paths = paths;
    this.resources = resources;
  }

  void dispatch(ApiRequest request) throws IOException, InterruptedException {
    for (PathRoute route : extraRoutes) {
      if (route.serve(request)) {
        return;
      }
    }
    if (request.info().resourceRequest()) {
      resources.serve(request);
    } else if (!paths.serve(request)) {
      notFound(request);
    }
  }

  /** Responds with a Status for an unknown API version, and with plain text for other paths. */
  private static void notFound(ApiRequest request) {
    if (API_VERSION_PATH.matcher(request.info().path()).matches()) {
      throw ApiErrors.noSuchPath();
    }
    request.respond(
        404, "text/plain; charset=utf-8", "404 page not found\n".getBytes(StandardCharsets.UTF_8));
  }
}
