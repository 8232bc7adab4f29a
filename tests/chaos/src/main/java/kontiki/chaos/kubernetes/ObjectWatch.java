package kontiki.chaos.kubernetes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.Outcome;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Lists and watches one resource as an informer does, and records the events. Resumes from the last
 * seen resource version whenever a watch closes, and relists if that version has expired. Uses
 * short watch timeouts so that it resumes often.
 */
final class ObjectWatch {
  private static final int MIN_SECONDS = 2;
  private static final int MAX_SECONDS = 12;
  private static final int REST_AFTER_ERROR_MILLIS = 300;

  private final Kind kind;
  private final ApiSession session;
  private final HistoryFile history;
  private final RandomGenerator random;
  private int number;

  /** The last resource version seen; 0 if a list is needed. */
  private long version;

  private volatile long reached;
  private volatile int watch;

  ObjectWatch(Kind kind, ApiSession session, RandomGenerator random) {
    this.kind = kind;
    this.session = session;
    this.history = session.history();
    this.random = random;
  }

  /** Lists if necessary, then watches until the watch closes. */
  int turn() throws InterruptedException {
    if (version == 0) {
      if (!(session.call(new ApiStep.List(kind.resource())) instanceof Outcome.Read list)) {
        return REST_AFTER_ERROR_MILLIS;
      }
      move(list.revision());
      number = history.newProcess();
      history.append(new Event.WatchOpened(history.nanos(), number, version + 1, kind.resource()));
      watch = number;
    }
    return follow() ? 0 : REST_AFTER_ERROR_MILLIS;
  }

  private void move(long to) {
    version = to;
    reached = to;
  }

  /** Returns whether the watch ran until its requested timeout. */
  private boolean follow() throws InterruptedException {
    int seconds = random.nextInt(MIN_SECONDS, MAX_SECONDS);
    String query =
        "?watch=true&allowWatchBookmarks=true&resourceVersion=" + version + "&timeoutSeconds=";
    var request =
        ApiRequest.get(kind.path(session.namespace()) + query + seconds)
            .withTimeout(ApiSession.TIMEOUT);
    try (var answer = session.client().raw(request)) {
      if (answer.status() >= 300) {
        refused(answer.status());
        return false;
      }
      var lines = new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!accept(Json.parseObject(line))) {
          return false;
        }
      }
      return true;
    } catch (ApiException | IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException();
      }
      return false;
    }
  }

  /** Records an event. Returns false if the watch has failed. */
  private boolean accept(JsonObject event) {
    String type = event.string("type", "");
    var object = event.object("object");
    if (type.equals("ERROR")) {
      refused(object == null ? 0 : (int) object.integer("code", 0));
      return false;
    }
    long revision = Kind.version(object);
    if (object == null || type.equals("BOOKMARK")) {
      history.append(new Event.WatchProgressed(history.nanos(), number, revision));
    } else {
      boolean gone = type.equals("DELETED");
      var change =
          new Change(
              revision,
              gone ? Change.Kind.DELETE : Change.Kind.PUT,
              kind.resource() + "/" + object.stringAt("metadata", "name"),
              gone ? "" : Kind.value(object));
      history.append(new Event.WatchSaw(history.nanos(), number, change));
    }
    move(revision);
    return true;
  }

  private void refused(int status) {
    if (status == 410) {
      history.append(new Event.WatchClosed(history.nanos(), number, "410: must list again"));
      version = 0;
    }
  }

  /**
   * Waits until the watch reaches a revision. A healthy cluster delivers everything within the
   * timeout, so otherwise a progress event is recorded, which makes the checker report the missing
   * events as lost.
   */
  void owes(long revision, Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (reached < revision && System.nanoTime() < deadline) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    if (reached < revision && watch > 0) {
      history.append(new Event.WatchProgressed(history.nanos(), watch, revision));
    }
  }
}
