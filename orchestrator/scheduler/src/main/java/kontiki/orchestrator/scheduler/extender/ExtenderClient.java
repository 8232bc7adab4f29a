package kontiki.orchestrator.scheduler.extender;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.profile.ExtenderConfig;
import kontiki.pki.transport.JdkHttpClient;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends requests to one extender, with limits on the time and size of a response. After a timeout,
 * the same call fails at once for that namespace for a while, so that a hanging extender leaves the
 * scheduler time for other pods. Thread-safe.
 */
final class ExtenderClient {
  /** In addition to twice the size of the request, whose nodes a response may repeat. */
  private static final long MAX_EXTRA_RESPONSE_BYTES = 4 << 20;

  /** The pause after a timeout, as a multiple of the timeout. */
  private static final int PAUSE_FACTOR = 4;

  /** Go matches field names without regard to case, and extenders use both spellings. */
  private static final JsonMapper RESPONSES =
      JsonMapper.builder()
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .build();

  final ExtenderConfig config;
  private final InstantSource clock;
  private final BiFunction<
          HttpRequest, HttpResponse.BodyHandler<byte[]>, CompletableFuture<HttpResponse<byte[]>>>
      http;
  private final Map<String, Instant> pausedUntil = new ConcurrentHashMap<>();

  ExtenderClient(ExtenderConfig config, InstantSource clock) {
    this.config = config;
    this.clock = MonotonicClock.of(clock);
    try {
      this.http =
          config.urlPrefix().startsWith("https:")
              ? config.tls().newClient()::sendAsync
              : new JdkHttpClient(
                      HttpClient.newBuilder()
                          .version(HttpClient.Version.HTTP_1_1)
                          .proxy(HttpClient.Builder.NO_PROXY))
                  ::sendAsync;
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot read a file in the tlsConfig of the extender "
              + config.urlPrefix()
              + ": "
              + e.getMessage(),
          e);
    }
  }

  boolean handles(ExtenderConfig.Verb verb, PodInfo pod) {
    PodSpec spec = pod.pod().getSpec();
    return config.urls().containsKey(verb)
        && (config.managedResources().isEmpty()
            || Stream.concat(spec.getContainers().stream(), spec.getInitContainers().stream())
                .map(Container::getResources)
                .filter(Objects::nonNull)
                .flatMap(resources ->
                    Stream.concat(
                        resources.getRequests().keySet().stream(),
                        resources.getLimits().keySet().stream()))
                .anyMatch(config.managedResources()::contains));
  }

  /** Returns the response, or throws {@link ExtenderException}. */
  <T> T call(ExtenderConfig.Verb verb, PodInfo pod, Object arguments, Class<T> type) {
    URI url = Objects.requireNonNull(config.urls().get(verb));
    HttpResponse<byte[]> response = send(url, pod.namespace(), arguments);
    if (response.statusCode() != 200) {
      throw failure(url, "code " + response.statusCode());
    }
    try {
      return Optional.ofNullable(RESPONSES.readValue(response.body(), type))
          .orElseThrow(() -> failure(url, "the response is null"));
    } catch (JacksonException malformed) {
      // The parser's message could show a tenant parts of the response.
      throw failure(url, "the response is not the expected JSON");
    }
  }

  private HttpResponse<byte[]> send(URI url, String namespace, Object arguments) {
    String pauseKey = namespace + " " + url;
    pausedUntil.values().removeIf(clock.instant()::isAfter);
    if (pausedUntil.containsKey(pauseKey)) {
      throw failure(url, "timed out");
    }
    byte[] body = Json.write(arguments);
    var pending =
        http.apply(
            HttpRequest.newBuilder(url)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build(),
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofByteArray(),
                2L * body.length + MAX_EXTRA_RESPONSE_BYTES));
    try {
      return pending.get(config.timeout().toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      pausedUntil.put(pauseKey, clock.instant().plus(config.timeout().multipliedBy(PAUSE_FACTOR)));
      throw failure(url, "timed out");
    } catch (ExecutionException e) {
      throw failure(
          url,
          e.getMessage()
              + (e.getCause() instanceof SSLException ? "; check the extender's tlsConfig" : ""));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(url, "interrupted");
    } finally {
      pending.cancel(true);
    }
  }

  private ExtenderException failure(URI url, String reason) {
    return new ExtenderException(
        "failed %s with extender at URL %s, %s"
            .formatted(url.toString().substring(config.urlPrefix().length() + 1), url, reason));
  }
}
