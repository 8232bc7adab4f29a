package kontiki.orchestrator.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.ContextClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.UnstructuredClient;
import kontiki.orchestrator.client.Watch;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.UpgradedConnection;
import kontiki.pki.transport.streams.SpdyConnection;
import org.jspecify.annotations.Nullable;

/**
 * A command's {@link UnstructuredClient}, with its namespace, discovery, warnings and streams. Any
 * thread may send requests; only one may use discovery.
 */
public final class CtlApiConnection implements AutoCloseable {
  public static final String JSON = "application/json";

  /** Accepts a server-side Table, or JSON from a server that has none. */
  public static final String TABLE =
      "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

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
    return client.unstructured().send(request(path, accept));
  }

  /** Sends a GET request that accepts JSON. */
  public JsonObject get(String path) {
    return get(path, JSON);
  }

  /** Like {@link #get(String)}, but returns empty if the object does not exist. */
  public Optional<JsonObject> find(String path) {
    return client.unstructured().find(path);
  }

  /** Sends a JSON body, or throws ApiException if the request fails. */
  public JsonObject send(String method, String path, String contentType, JsonObject body) {
    try {
      return client.unstructured().send(method, path, contentType, body);
    } catch (ApiException e) {
      throw SecretOutputRedactor.redactError(e, body);
    }
  }

  /** Sends a patch of an object. An error does not quote the values that it sets in a Secret. */
  public JsonObject patch(String path, String kind, ObjectPatch patch) {
    try {
      return client
          .unstructured()
          .send(ApiRequest.of("PATCH", path, patch.type().contentType(), Json.write(patch.body())));
    } catch (ApiException e) {
      throw patch.body() instanceof JsonObject changes
          ? SecretOutputRedactor.redactError(e, changes.deepCopy().put("kind", kind))
          : e;
    }
  }

  /** Sends a POST request as another user, which needs the permission to impersonate. */
  public JsonObject postAs(String user, List<String> groups, String path, JsonObject body) {
    ApiRequest request = ApiRequest.of("POST", path, JSON, Json.write(body));
    Headers headers = request.headers().with("Impersonate-User", Headers.encodeText(user));
    for (String group : groups) {
      headers = headers.with("Impersonate-Group", Headers.encodeText(group));
    }
    return client.unstructured().send(request.withHeaders(headers));
  }

  /** Like {@link #stream}, but returns the response whatever its status is. */
  public ApiTransport.Answer open(String path, String accept) {
    return client.raw(request(path, accept));
  }

  /** Opens a stream such as a log, or throws ApiException. Closing the response cancels it. */
  public ApiTransport.Answer stream(String path, String accept) {
    return client.open(request(path, accept));
  }

  public Watch<JsonObject> watch(String path, String accept) {
    return client.unstructured().watch(request(path, accept));
  }

  static ApiRequest request(String path, String accept) {
    return ApiRequest.get(path).withHeader("Accept", accept);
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
}
