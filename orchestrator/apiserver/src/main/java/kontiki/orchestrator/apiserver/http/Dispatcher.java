package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.util.List;
import kontiki.orchestrator.apiserver.status.Failures;

/** Routes an authorized request to its handler. Thread-safe. */
public final class Dispatcher {
  /** A handler for paths that the registry does not serve. */
  @FunctionalInterface
  public interface PathRoute {
    /**
     * @return true if this route serves the path and has sent a response
     */
    boolean serve(ApiRequest request) throws IOException, InterruptedException;
  }

  private final List<PathRoute> others;
  private final PathRoute paths;
  private final ResourceRoutes resources;

  /**
   * @param others routes for groups that are not in the registry; tried first, in order
   */
  public Dispatcher(List<PathRoute> others, PathRoute paths, ResourceRoutes resources) {
    this.others = List.copyOf(others);
    this.paths = paths;
    this.resources = resources;
  }

  void dispatch(ApiRequest request) throws IOException, InterruptedException {
    for (PathRoute other : others) {
      if (other.serve(request)) {
        return;
      }
    }
    if (request.info().resourceRequest()) {
      resources.serve(request);
    } else if (!paths.serve(request)) {
      throw Failures.noSuchPath();
    }
  }
}
