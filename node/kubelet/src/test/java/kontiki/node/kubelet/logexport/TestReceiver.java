package kontiki.node.kubelet.logexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import kontiki.orchestrator.client.Json;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A receiver of the bulk API and of OTLP on loopback, which can be made to fail. */
final class TestReceiver implements AutoCloseable {
  record Request(String path, Headers headers, byte[] body) {
    String text() {
      return new String(body, UTF_8);
    }
  }

  record Document(String index, String id, JsonNode source) {
    String message() {
      return source.path("message").asString();
    }
  }

  record ItemError(int status, String type, String reason) {
    ItemError(int status, String type) {
      this(status, type, "");
    }
  }

  interface Fault {
    /** Returns whether it responded in place of the receiver. */
    boolean respond(Request request, HttpExchange exchange) throws IOException;
  }

  static final Fault NO_FAULT = (_, _) -> false;

  final List<Request> requests = Collections.synchronizedList(new ArrayList<>());
  final List<Document> documents = Collections.synchronizedList(new ArrayList<>());
  final List<ResourceLogs> resources = Collections.synchronizedList(new ArrayList<>());

  /** The stored messages of both protocols. */
  final List<String> messages = Collections.synchronizedList(new ArrayList<>());

  volatile Fault beforeStoring = NO_FAULT;
  volatile Fault afterStoring = NO_FAULT;
  volatile Function<Document, @Nullable ItemError> itemErrors = _ -> null;

  private final Set<String> ids = new HashSet<>();
  private final TlsServer server;

  /** Starts a receiver without TLS. */
  TestReceiver() throws IOException {
    server = TlsServer.builder().listenPlain(loopback()).http(this::handle).start();
  }

  TestReceiver(TlsIdentity identity, TlsServer.ClientAuth clients) throws IOException {
    server =
        TlsServer.builder()
            .listen(loopback())
            .identity(identity)
            .clientAuth(clients)
            .http(this::handle)
            .start();
  }

  private static InetSocketAddress loopback() {
    return new InetSocketAddress("127.0.0.1", 0);
  }

  int port() {
    return server.addresses().getFirst().getPort();
  }

  Map<String, String> secret(String protocol) {
    return Map.of("protocol", protocol, "endpoint", "http://127.0.0.1:" + port());
  }

  static Fault status(int status, String... headers) {
    return (_, exchange) -> {
      exchange.respond(status, Headers.of(headers), "<p>an error page</p>".getBytes(UTF_8));
      return true;
    };
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    byte[] body;
    try (GZIPInputStream in = new GZIPInputStream(exchange.body())) {
      body = in.readAllBytes();
    }
    Request request = new Request(exchange.path(), exchange.headers(), body);
    requests.add(request);
    if (beforeStoring.respond(request, exchange)) {
      return;
    }
    byte[] response =
        switch (request.path()) {
          case "/_bulk" -> storeDocuments(request);
          case "/v1/logs" -> storeResources(request);
          default -> new byte[0];
        };
    if (!afterStoring.respond(request, exchange)) {
      exchange.respond(200, Headers.empty(), response);
    }
  }

  private byte[] storeDocuments(Request request) {
    List<Object> items = new ArrayList<>();
    List<String> lines = List.of(request.text().split("\n", -1));
    // The last element is empty, because the body must end with a newline.
    for (int i = 0; i + 2 < lines.size(); i += 2) {
      JsonNode action = Json.tree(lines.get(i).getBytes(UTF_8)).path("create");
      Document document =
          new Document(
              action.path("_index").asString(),
              action.path("_id").asString(),
              Json.tree(lines.get(i + 1).getBytes(UTF_8)));
      ItemError error = itemErrors.apply(document);
      if (error == null && !ids.add(document.index() + "/" + document.id())) {
        error = new ItemError(409, "version_conflict_engine_exception");
      }
      if (error == null) {
        documents.add(document);
        messages.add(document.message());
      }
      items.add(
          Map.of(
              "create",
              error == null
                  ? Map.of("status", 201)
                  : Map.of(
                      "status",
                      error.status(),
                      "error",
                      Map.of("type", error.type(), "reason", error.reason()))));
    }
    return Json.write(Map.of("items", items));
  }

  private byte[] storeResources(Request request) throws IOException {
    for (ResourceLogs resource :
        ExportLogsServiceRequest.parseFrom(request.body()).getResourceLogsList()) {
      resources.add(resource);
      resource
          .getScopeLogs(0)
          .getLogRecordsList()
          .forEach(record -> messages.add(record.getBody().getStringValue()));
    }
    return new byte[0];
  }

  @Override
  public void close() {
    server.close();
  }
}
