package kontiki.orchestrator.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Pattern;
import kontiki.pki.transport.Headers;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request to the API server.
 *
 * @param method GET, POST, PUT, PATCH or DELETE
 * @param path the escaped path and query, starting with a slash
 * @param headers additional headers, such as Accept and Content-Type
 * @param body the body, or null for none
 * @param timeout how long to wait for the response headers; a streamed body may take longer
 */
public record ApiRequest(
    String method, String path, Headers headers, byte @Nullable [] body, Duration timeout) {
  /** The default time to wait for the response headers. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /**
   * A path with an empty or relative segment, which servers resolve to a collection or a parent.
   */
  private static final Pattern UNNAMED = Pattern.compile("[^?]*/\\.{0,2}(/|\\?|$)");

  // Not a compact constructor: its class file would lose the annotation that NullAway needs.
  public ApiRequest(
      String method, String path, Headers headers, byte @Nullable [] body, Duration timeout) {
    if (!path.startsWith("/")) {
      throw new IllegalArgumentException("a request path must start with a slash: " + path);
    }
    if (method.equals("DELETE") && UNNAMED.matcher(path).lookingAt()) {
      throw new IllegalArgumentException("cannot delete " + path + ": a name in it is missing");
    }
    this.method = method;
    this.path = path;
    this.headers = headers;
    this.body = body;
    this.timeout = timeout;
  }

  /** Returns a GET request that accepts JSON. */
  public static ApiRequest get(String path) {
    return new ApiRequest(
        "GET", path, Headers.of("Accept", "application/json"), null, DEFAULT_TIMEOUT);
  }

  /** Returns a request that has a body of the given content type and accepts JSON. */
  public static ApiRequest of(String method, String path, String contentType, byte[] body) {
    return new ApiRequest(
        method,
        path,
        Headers.of("Accept", "application/json", "Content-Type", contentType),
        body,
        DEFAULT_TIMEOUT);
  }

  /** Returns a copy with the header set, replacing any existing value. */
  public ApiRequest withHeader(String name, String value) {
    return withHeaders(headers.without(name).with(name, value));
  }

  public ApiRequest withHeaders(Headers newHeaders) {
    return new ApiRequest(method, path, newHeaders, body, timeout);
  }

  ApiRequest withPath(String newPath) {
    return new ApiRequest(method, newPath, headers, body, timeout);
  }

  /** Escapes a segment of a path, or a value in a query. */
  public static String escape(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  public ApiRequest withTimeout(Duration newTimeout) {
    return new ApiRequest(method, path, headers, body, newTimeout);
  }
}
