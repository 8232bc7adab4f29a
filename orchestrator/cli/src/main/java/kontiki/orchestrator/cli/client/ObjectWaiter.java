package kontiki.orchestrator.cli.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;

/** Waits for an object to reach a state, using list and watch. Survives API server restarts. */
public record ObjectWaiter(
    CtlApiConnection session, ResourceDiscovery.Resource resource, String namespace, String name) {
  /** A timeout that is never reached. */
  public static final Duration FOREVER = Duration.ofDays(36_500);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  public static ObjectWaiter of(CtlApiConnection session, CtlFetchedObject object) {
    return new ObjectWaiter(session, object.resource(), object.namespace(), object.name());
  }

  /**
   * Tests the current state, even with a zero timeout, and then each change.
   *
   * @param done receives the object, or empty while it does not exist; its exceptions are
   *     propagated
   * @return false on timeout
   */
  public boolean until(Duration timeout, Predicate<Optional<CtlFetchedObject>> done)
      throws InterruptedException {
    JsonObject list = session.get(path());
    if (done.test(current(list))) {
      return true;
    }
    if (!timeout.isPositive()) {
      return false;
    }
    FutureTask<Boolean> watching = new FutureTask<>(() -> watchWithRetry(list, done));
    Thread.ofPlatform().daemon().start(watching);
    try {
      return watching.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failed);
    } finally {
      watching.cancel(true);
    }
  }

  private boolean watchWithRetry(JsonObject firstList, Predicate<Optional<CtlFetchedObject>> done)
      throws InterruptedException {
    JsonObject list = firstList;
    while (true) {
      try {
        if (list == null) {
          list = session.get(path());
          if (done.test(current(list))) {
            return true;
          }
        }
        if (watch(list, done)) {
          return true;
        }
      } catch (ApiException e) {
        if (!e.isRetriable() && !e.isGone()) {
          throw e;
        }
      }
      list = null;
      Thread.sleep(RETRY_DELAY);
    }
  }

  /** Returns false if the watch closed and the object must be listed again. */
  private boolean watch(JsonObject list, Predicate<Optional<CtlFetchedObject>> done) {
    String from = "&watch=1&resourceVersion=" + list.stringAt("metadata", "resourceVersion");
    try (Watch<JsonObject> watch = session.watch(path() + from, CtlApiConnection.JSON)) {
      for (WatchEvent<JsonObject> event = watch.next(); event != null; event = watch.next()) {
        CtlFetchedObject object = new CtlFetchedObject(resource, event.object());
        if (done.test(
            event.type() == WatchEvent.Type.DELETED ? Optional.empty() : Optional.of(object))) {
          return true;
        }
      }
      return false;
    }
  }

  private Optional<CtlFetchedObject> current(JsonObject list) {
    return list.objects("items").stream()
        .findFirst()
        .map(item -> new CtlFetchedObject(resource, resource.withTypeMeta(item)));
  }

  private String path() {
    return resource.path(namespace)
        + "?fieldSelector="
        + ApiRequest.escape(PagedList.fieldEquals("metadata.name", name));
  }
}
