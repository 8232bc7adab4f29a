package kontiki.orchestrator.client.internal.transport;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Decides how long the body of an HTTP/1.1 response may pause. TCP cannot tell that a server has
 * hung, or has died behind a proxy, and HTTP/1.1 has no pings.
 */
public final class ReadTimeout {
  private static final Pattern WATCH = Pattern.compile("[?&]watch=(true|1)(&|$)");
  private static final Pattern WATCH_SECONDS =
      Pattern.compile("[?&]timeoutSeconds=([1-9][0-9]{0,8})(&|$)");

  /** Followed logs, and whatever a pod or node serves, may pause for any time. */
  private static final Pattern UNLIMITED =
      Pattern.compile("[?&]follow=(?!false)|/proxy(/|\\?|$)|/watch/");

  /** The API server closes a watch without {@code timeoutSeconds} after this time at the latest. */
  private static final Duration DEFAULT_WATCH_TIME = Duration.ofHours(1);

  private static final Duration WATCH_MARGIN = Duration.ofSeconds(10);
  private static final Duration MIN_TIMEOUT = Duration.ofMinutes(2);

  private ReadTimeout() {}

  /** Returns zero if there is no limit. */
  public static Duration of(ApiRequest request) {
    String path = request.path();
    if (UNLIMITED.matcher(path).find()) {
      return Duration.ZERO;
    }
    if (WATCH.matcher(path).find()) {
      Matcher seconds = WATCH_SECONDS.matcher(path);
      return WATCH_MARGIN.plus(
          seconds.find()
              ? Duration.ofSeconds(Long.parseLong(seconds.group(1)))
              : DEFAULT_WATCH_TIME);
    }
    return request.timeout().compareTo(MIN_TIMEOUT) > 0 ? request.timeout() : MIN_TIMEOUT;
  }
}
