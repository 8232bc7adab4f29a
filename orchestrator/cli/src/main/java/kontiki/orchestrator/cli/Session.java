package kontiki.orchestrator.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Connection;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.TerminalWriter;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.UpgradedConnection;
import kontiki.pki.transport.streams.SpdyConnection;
import org.jspecify.annotations.Nullable;

/**
 * A command's connection to the API server. Sends requests by path and parses responses as JSON.
 * Any thread may send requests; only one may use discovery.
 */
final class Session implements AutoCloseable {
  static final String JSON = "application/json";
  private static final int MAX_ANSWER_BYTES = 256 << 20;

  private final ApiClient client;
  private final Connection connection;
  private final String namespace;
  private @Nullable Discovery discovery;
  private @Nullable HttpsClient upgrades;

  private Session(ApiClient client, Connection connection, String namespace) {
    this.connection = connection;
    this.client = client;
    this.namespace = namespace;
  }

  static Session open(KubeConfig config, @Nullable String namespace) {
    Connection connection = config.connection();
    return new Session(
        ApiClient.connect(config),
        connection,
        namespace == null ? connection.namespace() : namespace);
  }

  /** Returns the namespace for objects that do not specify one. */
  String namespace() {
    return namespace;
  }

  /** Returns the server's resources, which are fetched once and cached. */
  Discovery discovery() {
    Discovery known = discovery;
    if (known == null) {
      known = Discovery.of(this);
      discovery = known;
    }
    return known;
  }

  /**
   * Sends a GET request.
   *
   * @throws ApiException if the request fails
   */
  JsonObject get(String path, String accept) {
    return send(ApiRequest.get(path).withHeader("Accept", accept));
  }

  /** Sends a GET request that accepts JSON. */
  JsonObject get(String path) {
    return get(path, JSON);
  }

  /**
   * Sends a JSON body with the given content type.
   *
   * @throws ApiException if the request fails
   */
  JsonObject send(String method, String path, String contentType, JsonObject body) {
    try {
      return send(ApiRequest.of(method, path, contentType, Json.write(body)));
    } catch (ApiException refused) {
      throw SecretValues.hiddenIn(refused, body);
    }
  }

  private JsonObject send(ApiRequest request) {
    try (ApiTransport.Answer answer = client.raw(request)) {
      byte[] bytes = answer.body().readNBytes(MAX_ANSWER_BYTES);
      if (answer.status() >= 300) {
        throw ApiClient.refusal(answer.status(), bytes);
      }
      String warning = answer.header("warning");
      if (warning != null) {
        System.err.println(
            "Warning: " + TerminalWriter.escape(warning.replaceFirst("^299 \\S+ ", "")));
      }
      return Json.parseObject(bytes, JsonLimits.TRUSTED);
    } catch (IOException broken) {
      throw new ApiException(0, ApiException.UNREACHABLE, "error reading the response: " + broken);
    }
  }

  /**
   * Opens a watch or log stream. Closing the response cancels it.
   *
   * @throws ApiException if the request fails
   */
  ApiTransport.Answer stream(String path, String accept) {
    ApiTransport.Answer answer = client.raw(ApiRequest.get(path).withHeader("Accept", accept));
    if (answer.status() < 300) {
      return answer;
    }
    try (answer;
        InputStream body = answer.body()) {
      throw ApiClient.refusal(answer.status(), body.readNBytes(MAX_ANSWER_BYTES));
    } catch (IOException broken) {
      throw ApiClient.refusal(answer.status(), new byte[0]);
    }
  }

  @Override
  public void close() {
    client.close();
  }

  /** Copies a stream to standard output as it arrives, until either is closed. */
  void print(String path) throws IOException {
    try (ApiTransport.Answer response = stream(path, "*/*");
        InputStream body = response.body()) {
      byte[] buffer = new byte[16 << 10];
      for (int n = body.read(buffer); n >= 0; n = body.read(buffer)) {
        write(System.out, buffer, n);
      }
    }
  }

  /** Writes and flushes; a PrintStream alone would ignore a closed pipe or a full disk. */
  static void write(PrintStream out, byte[] bytes, int length) throws IOException {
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
  SpdyConnection upgrade(String path, String protocol) throws IOException {
    Headers.Builder headers =
        Headers.builder()
            .add("connection", "Upgrade")
            .add("upgrade", "SPDY/3.1")
            .add("x-stream-protocol-version", protocol)
            .add("user-agent", "kontiki")
            .add("content-length", "0");
    String token = connection.bearer();
    if (token != null) {
      headers.add("authorization", "Bearer " + token);
    }
    URI uri = URI.create(client.server() + path);
    UpgradedConnection upgraded =
        upgrades().upgrade(new UpgradedConnection.Request("POST", uri, headers.build()));
    if (upgraded.isAgreed()) {
      return new SpdyConnection(upgraded);
    }
    try (upgraded) {
      throw ApiClient.refusal(upgraded.status(), upgraded.refusal());
    }
  }

  private synchronized HttpsClient upgrades() throws IOException {
    if (upgrades == null) {
      upgrades = HttpsClient.createHttp1(connection.identity());
    }
    return upgrades;
  }

  /** URL-encodes a query parameter or path segment. */
  static String escaped(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Parses one line of a watch stream. */
  static JsonObject event(String line) {
    return Json.parseObject(line.getBytes(StandardCharsets.UTF_8), JsonLimits.TRUSTED);
  }
}
