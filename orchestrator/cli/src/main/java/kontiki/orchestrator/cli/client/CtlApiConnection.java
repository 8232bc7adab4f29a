package kontiki.orchestrator.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.ContextClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.UpgradedConnection;
import kontiki.pki.transport.streams.SpdyConnection;
import org.jspecify.annotations.Nullable;

/**
 * A command's connection to the API server. Sends requests by path and parses responses as JSON.
 * Any thread may send requests; only one may use discovery.
 */
public final class CtlApiConnection implements AutoCloseable {
  public static final String JSON = "application/json";

  /** Accepts a server-side Table, or JSON from a server that has none. */
  public static final String TABLE =
      "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

  private static final int MAX_RESPONSE_BYTES = 256 << 20;

  private final ApiClient client;
  private final ContextClient context;
  private final String namespace;
  private final Consumer<List<String>> warningHeaders;
  private @Nullable ResourceDiscovery discovery;

  /** Prints the server's warnings on standard error. */
  public CtlApiConnection(KubeConfig config, String namespace) {
    this(
        config,
        namespace,
        ServerWarnings.printer(new PrintWriter(System.err, true, StandardCharsets.UTF_8)));
  }

  public CtlApiConnection(KubeConfig config, String namespace, Consumer<String> warnings) {
    this.warningHeaders = headers -> ServerWarnings.decode(headers).forEach(warnings);
    this.context = ContextClient.of(config);
    this.client = ApiClient.connect(config, context, "kontiki").withWarningHeaders(warningHeaders);
    this.namespace = namespace;
  }

  /** Returns the namespace for objects that do not specify one. */
  public String namespace() {
    return namespace;
  }

  /** Returns the typed client, which uses the same connections. */
  public ApiClient client() {
    return client;
  }

  /** Returns the server's resources, which are fetched once and cached. */
  public ResourceDiscovery discovery() {
    ResourceDiscovery cached = discovery;
    if (cached == null) {
      cached = ResourceDiscovery.of(this);
      discovery = cached;
    }
    return cached;
  }

  /** Sends a GET request, or throws ApiException if it fails. */
  public JsonObject get(String path, String accept) {
    return send(ApiRequest.get(path).withHeader("Accept", accept));
  }

  /** Sends a GET request that accepts JSON. */
  public JsonObject get(String path) {
    return get(path, JSON);
  }

  /** Like {@link #get(String)}, but returns empty if the object does not exist. */
  public Optional<JsonObject> find(String path) {
    try {
      return Optional.of(get(path));
    } catch (ApiException e) {
      if (e.isNotFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Sends a JSON body, or throws ApiException if the request fails. */
  public JsonObject send(String method, String path, String contentType, JsonObject body) {
    try {
      return send(ApiRequest.of(method, path, contentType, Json.write(body)));
    } catch (ApiException e) {
      throw SecretOutputRedactor.redactError(e, body);
    }
  }

  /** Sends a patch of an object. An error does not quote the values that it sets in a Secret. */
  public JsonObject patch(String path, String kind, ObjectPatch patch) {
    try {
      return send(
          ApiRequest.of("PATCH", path, patch.type().contentType(), Json.write(patch.body())));
    } catch (ApiException e) {
      throw patch.body() instanceof JsonObject changes
          ? SecretOutputRedactor.redactError(e, changes.deepCopy().put("kind", kind))
          : e;
    }
  }

  /** Sends a POST request as another user, which needs the permission to impersonate. */
  public JsonObject postAs(String user, List<String> groups, String path, JsonObject body)
      throws IOException, InterruptedException {
    // An ApiRequest cannot repeat a header.
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(client.server() + path))
            .timeout(ApiRequest.DEFAULT_TIMEOUT)
            .headers("Content-Type", JSON, "Accept", JSON)
            .header("Impersonate-User", Headers.encodeText(user))
            .POST(HttpRequest.BodyPublishers.ofByteArray(Json.write(body)));
    groups.forEach(group -> request.header("Impersonate-Group", Headers.encodeText(group)));
    try (ContextClient current = context.withServer(URI.create(client.server()))) {
      HttpResponse<InputStream> response = current.send(request);
      warningHeaders.accept(response.headers().allValues("warning"));
      try (InputStream in = response.body()) {
        byte[] bytes = in.readNBytes(MAX_RESPONSE_BYTES);
        if (response.statusCode() >= 300) {
          throw ApiClient.exceptionFor(response.statusCode(), bytes);
        }
        return Json.parseObject(bytes, JsonLimits.TRUSTED);
      }
    }
  }

  private JsonObject send(ApiRequest request) {
    try (ApiTransport.Answer response = client.raw(request)) {
      byte[] bytes = response.body().readNBytes(MAX_RESPONSE_BYTES);
      if (response.status() >= 300) {
        throw ApiClient.exceptionFor(response.status(), bytes);
      }
      if (bytes.length == MAX_RESPONSE_BYTES) {
        throw new ApiException(
            413,
            "TooLarge",
            "the response exceeds %d MiB: choose a namespace or a selector"
                .formatted(MAX_RESPONSE_BYTES >> 20));
      }
      return Json.parseObject(bytes, JsonLimits.TRUSTED);
    } catch (IOException e) {
      throw new ApiException(0, ApiException.UNREACHABLE, "error reading the response: " + e);
    }
  }

  /** Like {@link #stream}, but returns the response whatever its status is. */
  public ApiTransport.Answer open(String path, String accept) {
    return client.raw(ApiRequest.get(path).withHeader("Accept", accept));
  }

  /** Opens a watch or log stream, or throws ApiException. Closing the response cancels it. */
  public ApiTransport.Answer stream(String path, String accept) {
    ApiTransport.Answer response = open(path, accept);
    if (response.status() < 300) {
      return response;
    }
    try (response;
        InputStream body = response.body()) {
      throw ApiClient.exceptionFor(response.status(), body.readNBytes(MAX_RESPONSE_BYTES));
    } catch (IOException e) {
      throw ApiClient.exceptionFor(response.status(), new byte[0]);
    }
  }

  @Override
  public void close() {
    client.close();
  }

  /** Copies a stream to standard output as it arrives, until either is closed. */
  public void print(String path) throws IOException {
    try (ApiTransport.Answer response = stream(path, "*/*");
        InputStream body = response.body()) {
      byte[] buffer = new byte[16 << 10];
      for (int n = body.read(buffer); n >= 0; n = body.read(buffer)) {
        write(System.out, buffer, n);
      }
    }
  }

  /** Writes and flushes; a PrintStream alone would ignore a closed pipe or a full disk. */
  public static void write(PrintStream out, byte[] bytes, int length) throws IOException {
    out.write(bytes, 0, length);
    if (out.checkError()) {
      throw new IOException("cannot write the output: the pipe is closed or the disk is full");
    }
  }

  /**
   * Opens a SPDY connection to a pod's exec, attach or portforward subresource.
   *
   * @throws ApiException if the server rejects the upgrade
   */
  public SpdyConnection upgrade(String path, String protocol) throws IOException {
    Headers.Builder headers =
        Headers.builder()
            .add("connection", "Upgrade")
            .add("upgrade", "SPDY/3.1")
            .add("x-stream-protocol-version", protocol)
            .add("user-agent", "kontiki")
            .add("content-length", "0");
    UpgradedConnection upgraded;
    try (ContextClient current = context.withServer(URI.create(client.server()))) {
      upgraded = current.upgrade("POST", path, headers);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    warningHeaders.accept(upgraded.headers().all("warning"));
    if (upgraded.isUpgraded()) {
      return new SpdyConnection(upgraded);
    }
    try (upgraded) {
      throw ApiClient.exceptionFor(upgraded.status(), upgraded.readBody());
    }
  }

  /** URL-encodes a query parameter or path segment. */
  public static String urlEncode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Parses one line of a watch stream. */
  public static JsonObject parseWatchEvent(String line) {
    return Json.parseObject(line.getBytes(StandardCharsets.UTF_8), JsonLimits.TRUSTED);
  }
}
