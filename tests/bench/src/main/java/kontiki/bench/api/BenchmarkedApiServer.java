package kontiki.bench.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Connection;
import kontiki.orchestrator.client.ContextClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.Http2Client;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.UpgradedConnection;

/** An API server under benchmark, with its connections and a temporary namespace. Thread-safe. */
final class BenchmarkedApiServer implements AutoCloseable {
  /** The number of objects deleted per request, small enough to avoid a timeout. */
  private static final int DELETE_BATCH_SIZE = 500;

  private static final String USER_AGENT = "kontiki-bench";
  static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_ERROR_BYTES = 2_000;

  private final String name;
  private final Connection connection;
  private final List<HttpsClient> clients = new ArrayList<>();

  /** Measured requests use these, because the client's own CPU time is part of each latency. */
  private final List<ContextClient> measuringClients = new ArrayList<>();

  private final String namespace =
      "kontiki-bench-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());

  BenchmarkedApiServer(String name, KubeConfig config, int connections) throws IOException {
    this.name = name;
    this.connection = config.connection();
    for (int i = 0; i < connections; i++) {
      clients.add(HttpsClient.create(connection.identity()));
      measuringClients.add(ContextClient.forComponent(config));
    }
  }

  String name() {
    return name;
  }

  String namespace() {
    return namespace;
  }

  /** Returns the collection path of the benchmark's objects. */
  String path(BenchObjectFactory objects) {
    return "/api/v1/namespaces/" + namespace + "/" + objects.kind().plural;
  }

  /** Returns a builder with the timeout and credentials for a URL-encoded path and query. */
  HttpRequest.Builder request(String path) throws IOException {
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create(connection.server() + path))
            .timeout(REQUEST_TIMEOUT)
            .header("User-Agent", USER_AGENT);
    String bearer = connection.bearer();
    return bearer == null ? builder : builder.header("Authorization", "Bearer " + bearer);
  }

  /** Returns the connection of a client. Clients are assigned round-robin. */
  HttpsClient client(int index) {
    return clients.get(index % clients.size());
  }

  /**
   * Sends a request and discards the response body.
   *
   * @return the size of the body
   * @throws BenchHttpStatusException if the status is 300 or higher
   */
  long send(int client, ApiRequest request) throws IOException, InterruptedException {
    Http2Client.Response response =
        measuringClients.get(client % measuringClients.size()).send(request, USER_AGENT);
    try (InputStream body = response.body()) {
      long size = body.transferTo(OutputStream.nullOutputStream());
      if (response.status() >= 300) {
        throw new BenchHttpStatusException(response.status(), "HTTP " + response.status());
      }
      return size;
    }
  }

  /** Requests {@code /livez} on a new connection, and leaves the connection open. */
  UpgradedConnection connect() throws IOException {
    String bearer = connection.bearer();
    Headers headers =
        bearer == null ? Headers.empty() : Headers.of("authorization", "Bearer " + bearer);
    URI address = URI.create(connection.server() + "/livez");
    UpgradedConnection opened =
        client(0).upgrade(new UpgradedConnection.Request("GET", address, headers));
    if (opened.status() >= 300) {
      opened.close();
      throw new BenchHttpStatusException(opened.status(), "HTTP " + opened.status());
    }
    return opened;
  }

  private byte[] fetch(HttpRequest request) throws IOException, InterruptedException {
    HttpResponse<byte[]> response = client(0).send(request, BodyHandlers.ofByteArray());
    byte[] body = response.body();
    if (response.statusCode() >= 300) {
      String text =
          new String(body, 0, Math.min(body.length, MAX_ERROR_BYTES), StandardCharsets.UTF_8);
      throw new BenchHttpStatusException(response.statusCode(), name + ": " + text.strip());
    }
    return body;
  }

  /** Creates the namespace, and the default ServiceAccount unless the controller already has. */
  void prepare() throws IOException, InterruptedException {
    create(ResourceDiscovery.NAMESPACES, BenchNamespace.named(namespace));
    try {
      create(
          ResourceDiscovery.SERVICE_ACCOUNTS,
          ResourceDiscovery.SERVICE_ACCOUNTS.newObject("default"));
    } catch (BenchHttpStatusException e) {
      if (e.status() != 409) {
        throw e;
      }
    }
  }

  private void create(ResourceDiscovery.Resource resource, JsonObject object)
      throws IOException, InterruptedException {
    fetch(
        request(resource.path(namespace))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofByteArray(Json.write(object)))
            .build());
  }

  /** Returns the current resourceVersion, from which watches can start. */
  String resourceVersion(BenchObjectFactory objects) throws IOException, InterruptedException {
    byte[] list = fetch(request(path(objects) + "?limit=1").build());
    return Json.parseObject(list, JsonLimits.TRUSTED)
        .ensureObject("metadata")
        .string("resourceVersion", "");
  }

  /** Returns the cumulative resource usage of the server process. */
  ProcessUsage usage() throws InterruptedException {
    try {
      return ProcessUsage.parse(fetch(request("/metrics").build()));
    } catch (IOException e) {
      // The server may deny access to its metrics; continue without them.
      return ProcessUsage.UNKNOWN;
    }
  }

  /** Deletes one partition of the objects, in batches. */
  void deletePart(BenchObjectFactory objects, int part) throws IOException, InterruptedException {
    String path =
        "%s?limit=%d&gracePeriodSeconds=0&labelSelector=%s%%3D%d"
            .formatted(path(objects), DELETE_BATCH_SIZE, BenchObjectFactory.PART_LABEL, part);
    String next;
    do {
      JsonObject deleted =
          Json.parseObject(fetch(request(path).DELETE().build()), JsonLimits.TRUSTED);
      next = deleted.ensureObject("metadata").string("continue", "");
    } while (!next.isEmpty());
  }

  void deleteNamespace() throws IOException, InterruptedException {
    fetch(request("/api/v1/namespaces/" + namespace).DELETE().build());
  }

  @Override
  public void close() {
    clients.forEach(HttpsClient::close);
    measuringClients.forEach(ContextClient::close);
  }
}
