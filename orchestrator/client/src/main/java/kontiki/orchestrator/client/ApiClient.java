package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Status;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import kontiki.base.time.Poller;
import kontiki.orchestrator.client.internal.transport.FailoverTransport;
import kontiki.orchestrator.client.internal.transport.HttpTransport;
import kontiki.orchestrator.client.internal.transport.ProgressTracker;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * A client for a cluster's API servers. Responses are read into memory, up to {@link
 * #MAX_ANSWER_BYTES}. A request that is rejected because of overload (429, or 503 with Retry-After)
 * is tried up to {@link #MAX_TRIES} times. A read is also retried after a broken connection, but
 * not after a timeout. {@link #close} cancels in-flight requests. Thread-safe.
 */
public final class ApiClient implements AutoCloseable {
  /** The default for the maximum size of a response that is read into memory. */
  public static final int MAX_ANSWER_BYTES = 256 << 20;

  /** The maximum number of attempts per request. */
  public static final int MAX_TRIES = 4;

  /** How long to wait for a ready server before continuing anyway. */
  private static final Duration SERVER_WAIT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SERVER_POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration MAX_RETRY_WAIT = Duration.ofSeconds(5);

  private final ApiTransport transport;
  private final RateLimiter limiter;
  private final Consumer<List<String>> warningHeaders;
  private final int maxResponseBytes;

  /** Creates a client without a rate limit over the given transport. */
  public ApiClient(ApiTransport transport) {
    this(transport, RateLimiter.unlimited());
  }

  public ApiClient(ApiTransport transport, RateLimiter limiter) {
    this(transport, limiter, _ -> {}, MAX_ANSWER_BYTES);
  }

  private ApiClient(
      ApiTransport transport,
      RateLimiter limiter,
      Consumer<List<String>> warningHeaders,
      int maxResponseBytes) {
    this.transport = transport;
    this.limiter = limiter;
    this.warningHeaders = warningHeaders;
    this.maxResponseBytes = maxResponseBytes;
  }

  /** Returns a client for the same connections that reports each response's Warning headers. */
  public ApiClient withWarningHeaders(Consumer<List<String>> listener) {
    return new ApiClient(transport, limiter, listener, maxResponseBytes);
  }

  /** Returns a client for the same connections that reads no larger response into memory. */
  public ApiClient withMaxResponseBytes(int bytes) {
    return new ApiClient(transport, limiter, warningHeaders, bytes);
  }

  /**
   * Creates a client for the cluster of the current context.
   *
   * @throws IllegalArgumentException if the kubeconfig is incomplete
   */
  public static ApiClient connect(KubeConfig config) {
    return connect(config, "kontiki");
  }

  /**
   * Creates a client that identifies itself as a component.
   *
   * @param component the Kubernetes component name, such as {@code kube-scheduler}
   */
  public static ApiClient connect(KubeConfig config, String component) {
    return connect(config, ContextClient.of(config), component);
  }

  /**
   * Like {@link #connect(KubeConfig, String)}, for a {@link ContextClient#forComponent long-running
   * process}.
   */
  public static ApiClient forComponent(KubeConfig config, String component) {
    return connect(config, ContextClient.forComponent(config), component);
  }

  /** Creates a client that uses, and finally closes, a {@link ContextClient} of the kubeconfig. */
  public static ApiClient connect(KubeConfig config, ContextClient context, String component) {
    return new ApiClient(transport(config, context, component), RateLimiter.of(200, 400, 10_000));
  }

  /**
   * Creates a client without a rate limit, for components whose load grows with the cluster. It
   * relies on the server's API Priority and Fairness instead.
   */
  public static ApiClient unlimited(KubeConfig config, String component) {
    return new ApiClient(transport(config, ContextClient.forComponent(config), component));
  }

  /** Returns a transport to the kubeconfig's server, with failover if it lists several. */
  private static ApiTransport transport(
      KubeConfig config, ContextClient context, String component) {
    HttpTransport transport = new HttpTransport(context, component);
    KubeConfigServerList servers = config.servers();
    if (servers.get().isEmpty()) {
      return transport;
    }
    transport.close(); // It is only the template for the transport to each server.
    return new FailoverTransport(servers, transport::withServer).start();
  }

  public String server() {
    return transport.server();
  }

  /** Returns a client for a typed resource, across all namespaces. */
  public <T extends HasMetadata> Resource<T> resource(Class<T> type) {
    return new Resource<>(this, ResourceRef.of(type), type, null, false);
  }

  /** Returns a client for the given resource that decodes objects as the given type. */
  public <T extends HasMetadata> Resource<T> resource(ResourceRef ref, Class<T> type) {
    return new Resource<>(this, ref, type, null, false);
  }

  /** Returns a client for objects of any kind, as JSON. */
  public UnstructuredClient unstructured() {
    return new UnstructuredClient(this);
  }

  /** Sends a GET request for any path, such as {@code /version}, and returns the body. */
  public byte[] get(String path) {
    return request("GET", path, null, null);
  }

  /**
   * Waits until the server is ready. This is for components that start together with the server,
   * whose early requests would fail and cause needless backoff. Returns after 30 s regardless, so
   * callers must still retry, and must serve their liveness endpoint before calling this.
   */
  public void awaitServer() throws InterruptedException {
    new Poller(SERVER_WAIT_TIMEOUT, SERVER_POLL_INTERVAL).await(this::isReady);
  }

  private boolean isReady() {
    try (ApiTransport.Answer response = raw(ApiRequest.get("/readyz").withTimeout(READY_TIMEOUT))) {
      return response.status() == 200;
    } catch (ApiException unreachable) {
      return false;
    }
  }

  /**
   * Sends a request, subject to the rate limit but without retries, and returns the response
   * regardless of its status. The caller must close it.
   *
   * @throws ApiException with reason Unreachable if there was no response
   */
  public ApiTransport.Answer raw(ApiRequest request) {
    try {
      limiter.acquire();
      ApiTransport.Answer response = transport.send(request);
      ProgressTracker.recordResponse();
      warningHeaders.accept(response.headers("warning"));
      return response;
    } catch (IOException e) {
      throw ApiException.unreachable(transport.server(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiException.unreachable(transport.server(), new IOException("interrupted", e));
    }
  }

  @Override
  public void close() {
    transport.close();
  }

  <T> T read(byte[] json, Class<T> type) {
    try {
      return Json.decoder(false).read(json, type);
    } catch (JacksonException e) {
      throw new ApiException(
          0, "MalformedAnswer", "cannot decode the response as " + type.getSimpleName(), null, e);
    }
  }

  byte[] request(String method, String path, @Nullable String contentType, byte @Nullable [] body) {
    return send(request(method, path, contentType, body, ApiRequest.DEFAULT_TIMEOUT));
  }

  /** Sends a request exactly once, for callers that handle retries themselves. */
  byte[] requestOnce(
      String method,
      String path,
      @Nullable String contentType,
      byte @Nullable [] body,
      Duration timeout) {
    return sendOnce(request(method, path, contentType, body, timeout));
  }

  /** Like {@link #send}, without retries. */
  public byte[] sendOnce(ApiRequest request) {
    try (ApiTransport.Answer response = open(request)) {
      return readAll(response);
    }
  }

  private static ApiRequest request(
      String method,
      String path,
      @Nullable String contentType,
      byte @Nullable [] body,
      Duration timeout) {
    Headers headers =
        contentType == null
            ? Headers.of("Accept", "application/json")
            : Headers.of("Accept", "application/json", "Content-Type", contentType);
    return new ApiRequest(method, path, headers, body, timeout);
  }

  /**
   * Sends a request, with retries where they are safe, and returns the body of the successful
   * response.
   *
   * @throws ApiException if the server rejects the request or is unreachable
   */
  public byte[] send(ApiRequest request) {
    return send(request, this::readAll);
  }

  /** Streams the body of a GET request to the reader, which may be called again on a retry. */
  <T> T get(String path, Function<InputStream, T> reader) {
    return send(
        request("GET", path, null, null, ApiRequest.DEFAULT_TIMEOUT),
        response -> reader.apply(response.body()));
  }

  private <T> T send(ApiRequest request, Function<ApiTransport.Answer, T> reader) {
    long deadline = System.nanoTime() + request.timeout().toNanos();
    for (int attempt = 1; ; attempt++) {
      boolean last = attempt == MAX_TRIES;
      try (ApiTransport.Answer response = raw(request)) {
        if (response.status() < 300) {
          return reader.apply(response);
        }
        byte[] bytes = readAll(response);
        if (last || !shouldRetry(response)) {
          throw exceptionFor(response.status(), bytes);
        }
        sleep(retryAfter(response));
      } catch (ApiException e) {
        boolean retry =
            e.code() == 0
                && request.method().equals("GET")
                && attempt <= 1
                && System.nanoTime() < deadline;
        if (!retry || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
    }
  }

  /** Opens a streaming response, or throws if it has an error status. Closing it cancels it. */
  public ApiTransport.Answer open(ApiRequest request) {
    ApiTransport.Answer response = raw(request);
    if (response.status() < 300) {
      return response;
    }
    try (response) {
      throw exceptionFor(response.status(), readAll(response));
    }
  }

  private byte[] readAll(ApiTransport.Answer response) {
    try {
      byte[] bytes = response.body().readNBytes(maxResponseBytes);
      if (bytes.length == maxResponseBytes) {
        throw new ApiException(
            413,
            "TooLarge",
            "the response exceeds %d MiB: choose a namespace or a selector"
                .formatted(maxResponseBytes >> 20));
      }
      return bytes;
    } catch (IOException e) {
      throw ApiException.unreachable(transport.server(), e);
    }
  }

  private static boolean shouldRetry(ApiTransport.Answer response) {
    return response.status() == 429
        ? !"0".equals(response.header("Retry-After"))
        : response.status() == 503 && response.header("Retry-After") != null;
  }

  private static Duration retryAfter(ApiTransport.Answer response) {
    String value = response.header("Retry-After");
    if (value == null || !value.chars().allMatch(Character::isDigit) || value.length() > 6) {
      return Duration.ofSeconds(1);
    }
    Duration requested = Duration.ofSeconds(Long.parseLong(value));
    return requested.compareTo(MAX_RETRY_WAIT) > 0 ? MAX_RETRY_WAIT : requested;
  }

  private void sleep(Duration wait) {
    try {
      Thread.sleep(wait);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiException.unreachable(transport.server(), new IOException("interrupted", e));
    }
  }

  /** Returns the exception for an error response, using its Status object if it has one. */
  public static ApiException exceptionFor(int code, byte[] body) {
    if (body.length > 0 && body[0] == '{') {
      try {
        Status status = Json.decoder(false).read(body, Status.class);
        if (status.getReason() != null || status.getMessage() != null) {
          if (status.getCode() == null) {
            status.setCode(code);
          }
          return ApiException.of(status);
        }
      } catch (JacksonException e) {
        return new ApiException(
            code, "Unknown", "HTTP " + code + " with a malformed Status", null, e);
      }
    }
    String text = new String(body, 0, Math.min(body.length, 512), StandardCharsets.UTF_8).strip();
    return new ApiException(code, reason(code), text.isEmpty() ? "HTTP " + code : text);
  }

  private static String reason(int code) {
    return switch (code) {
      case 400 -> "BadRequest";
      case 401 -> "Unauthorized";
      case 403 -> "Forbidden";
      case 404 -> "NotFound";
      case 409 -> "Conflict";
      case 410 -> "Expired";
      case 429 -> "TooManyRequests";
      case 503 -> "ServiceUnavailable";
      default -> "Unknown";
    };
  }
}
