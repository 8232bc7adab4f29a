package kontiki.orchestrator.apiserver.logs;

import java.util.stream.Collectors;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.events.EventArchiver;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.QueryParameters;
import kontiki.orchestrator.apiserver.http.RequestDispatcher;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.logs.EventQuery;
import kontiki.orchestrator.logs.LogScope;
import org.jspecify.annotations.Nullable;

/** Serves searches of the event archive, in one namespace or in all. Thread-safe. */
public final class EventSearchRoute implements RequestDispatcher.PathRoute {
  /** Each search holds megabytes of results, so few may run at once. */
  private static final int MAX_SEARCHES = 16;

  private final @Nullable EventArchiver archiver;
  private final LogScopeAuthorizer scopes;
  private final LogSearchLimiter limiter = new LogSearchLimiter("event", MAX_SEARCHES);

  /** Without an archiver, a search gets a 404 error. */
  public EventSearchRoute(
      @Nullable EventArchiver archiver, ResourceRegistry registry, Authorizer authorizer) {
    this.archiver = archiver;
    this.scopes = new LogScopeAuthorizer(registry, authorizer);
  }

  @Override
  public boolean serve(ApiRequest request) throws InterruptedException {
    if (!request.info().isEventSearch()) {
      return false;
    }
    limiter.acquire(request.user(), 1);
    try {
      LogScope scope = scopes.authorize(request);
      if (archiver == null) {
        throw ApiErrors.noSuchPath();
      }
      request.respond(200, "application/json", archiver.search(scope, parse(request.query())));
    } finally {
      limiter.release(request.user());
    }
    return true;
  }

  private static EventQuery parse(QueryParameters given) {
    try {
      return new EventQuery(
          given.keys().stream().collect(Collectors.toMap(key -> key, given::get)));
    } catch (IllegalArgumentException e) {
      throw ApiErrors.badRequest(String.valueOf(e.getMessage()));
    }
  }
}
