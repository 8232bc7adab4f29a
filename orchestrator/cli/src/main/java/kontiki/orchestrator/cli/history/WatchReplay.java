package kontiki.orchestrator.cli.history;

import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;

/**
 * Watches from a past revision. The API server's watch cache retains the latest events of each
 * resource since the server started.
 */
public final class WatchReplay {
  /** Only this message names the oldest revision from which a watch can start. */
  private static final Pattern TOO_OLD =
      Pattern.compile("too old resource version: \\d+ \\((\\d{1,18})\\)");

  private WatchReplay() {}

  /**
   * Passes each event to the consumer, until the server closes the watch.
   *
   * @param path a collection, with a query that sets timeoutSeconds
   * @throws ApiException with {@link ApiException#isGone} if the revision is too old to watch from
   */
  public static void read(
      CtlApiConnection session,
      String path,
      long revision,
      Consumer<WatchEvent<JsonObject>> consumer) {
    try (Watch<JsonObject> watch =
        session.watch(path + "&watch=true&resourceVersion=" + revision, CtlApiConnection.JSON)) {
      watch.forEach(consumer);
    }
  }

  /**
   * Returns the revision to try after one was too old. The first retry uses the oldest that the
   * server names. Later ones halve the distance, because a busy resource's oldest revision moves.
   *
   * @param attempt 0 for the first
   */
  public static long nextStart(ApiException tooOld, int attempt, long tried, long currentRevision) {
    Matcher oldest = TOO_OLD.matcher(String.valueOf(tooOld.getMessage()));
    return attempt == 0 && oldest.find()
        ? Long.parseLong(oldest.group(1))
        : tried + (currentRevision - tried + 1) / 2;
  }
}
