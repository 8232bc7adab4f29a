package kontiki.chaos.kubernetes;

import java.time.Duration;
import java.util.random.RandomGenerator;
import kontiki.base.time.Poller;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.OperationOutcome;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;

/**
 * Lists and watches one resource as an informer does, and records the events. Resumes from the last
 * seen resource version whenever a watch closes, and relists if that version has expired. Uses
 * short watch timeouts so that it resumes often.
 */
final class RecordingReflector {
  private static final int MIN_SECONDS = 2;
  private static final int MAX_SECONDS = 12;
  private static final int ERROR_DELAY_MILLIS = 300;

  private final ChaosObjectKind kind;
  private final RecordingApiClient session;
  private final HistoryFile history;
  private final RandomGenerator random;
  private int watchId;

  /** The last resource version seen; 0 if a list is needed. */
  private long version;

  private volatile long reached;
  private volatile int watch;

  RecordingReflector(ChaosObjectKind kind, RecordingApiClient session, RandomGenerator random) {
    this.kind = kind;
    this.session = session;
    this.history = session.history();
    this.random = random;
  }

  /** Lists if necessary, then watches until the watch closes. */
  int listOrWatch() throws InterruptedException {
    if (version == 0) {
      if (!(session.call(new ApiStep.List(kind.resource()))
          instanceof OperationOutcome.Read list)) {
        return ERROR_DELAY_MILLIS;
      }
      advanceTo(list.revision());
      watchId = history.newProcess();
      history.append(
          new HistoryEvent.WatchOpened(history.nanos(), watchId, version + 1, kind.resource()));
      watch = watchId;
    }
    return watchOnce() ? 0 : ERROR_DELAY_MILLIS;
  }

  private void advanceTo(long to) {
    version = to;
    reached = to;
  }

  /** Returns whether the watch ran until its requested timeout. */
  private boolean watchOnce() throws InterruptedException {
    int seconds = random.nextInt(MIN_SECONDS, MAX_SECONDS);
    String query =
        "?watch=true&allowWatchBookmarks=true&resourceVersion=" + version + "&timeoutSeconds=";
    var request =
        ApiRequest.get(kind.path(session.namespace()) + query + seconds)
            .withTimeout(RecordingApiClient.TIMEOUT);
    try (Watch<JsonObject> events = session.client().unstructured().watch(request)) {
      events.forEach(this::record);
      return true;
    } catch (ApiException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException();
      }
      onWatchError(e.code());
      return false;
    }
  }

  private void record(WatchEvent<JsonObject> event) {
    JsonObject object = event.object();
    long revision = ChaosObjectKind.version(object);
    if (event.type() == WatchEvent.Type.BOOKMARK) {
      history.append(new HistoryEvent.WatchProgressed(history.nanos(), watchId, revision));
    } else {
      boolean deleted = event.type() == WatchEvent.Type.DELETED;
      var change =
          new Change(
              revision,
              deleted ? Change.Kind.DELETE : Change.Kind.PUT,
              kind.resource() + "/" + object.stringAt("metadata", "name"),
              deleted ? "" : ChaosObjectKind.value(object));
      history.append(new HistoryEvent.WatchSaw(history.nanos(), watchId, change));
    }
    advanceTo(revision);
  }

  private void onWatchError(int status) {
    if (status == 410) {
      history.append(
          new HistoryEvent.WatchClosed(history.nanos(), watchId, "410: must list again"));
      version = 0;
    }
  }

  /**
   * Waits until the watch reaches a revision. A healthy cluster delivers everything within the
   * timeout, so otherwise a progress event is recorded, which makes the checker report the missing
   * events as lost.
   */
  void awaitRevision(long revision, Duration timeout) throws InterruptedException {
    new Poller(timeout, Duration.ofMillis(50)).await(() -> reached >= revision);
    if (reached < revision && watch > 0) {
      history.append(new HistoryEvent.WatchProgressed(history.nanos(), watch, revision));
    }
  }
}
