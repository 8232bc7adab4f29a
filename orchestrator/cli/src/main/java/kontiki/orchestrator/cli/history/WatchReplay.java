package kontiki.orchestrator.cli.history;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiTransport;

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
   * Passes the type and object of each event to the consumer, until the server closes the watch.
   *
   * @param path a collection, with a query that sets timeoutSeconds
   * @throws ApiException with {@link ApiException#isGone} if the revision is too old to watch from
   */
  public static void read(
      CtlApiConnection session,
      String path,
      long revision,
      BiConsumer<String, JsonObject> consumer) {
    try (ApiTransport.Answer response =
            session.stream(
                path + "&watch=true&resourceVersion=" + revision, CtlApiConnection.JSON);
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonObject event = CtlApiConnection.parseWatchEvent(line);
        JsonObject object = event.ensureObject("object");
        String type = event.string("type", "");
        if (type.equals("ERROR")) {
          throw new ApiException(
              (int) object.integer("code", 500),
              object.string("reason", ""),
              object.string("message", ""));
        }
        consumer.accept(type, object);
      }
    } catch (IOException e) {
      throw new ApiException(0, ApiException.UNREACHABLE, "error reading the response: " + e);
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
