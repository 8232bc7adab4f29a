package kontiki.orchestrator.apiserver.logs;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogOrigin;
import kontiki.orchestrator.logs.LogRecord;
import kontiki.orchestrator.logs.LogWireFormat;
import kontiki.orchestrator.logs.NodeLogRequest;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.ResponseBody;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;

/**
 * An HTTPS server on loopback with a kubelet's certificate, which responds as a test tells it to.
 */
public final class ScriptedKubelet implements AutoCloseable {
  private final TlsServer server;
  private volatile HttpHandler handler = exchange -> exchange.respond(404, "not found");

  /** The search and purge requests that {@link #sends} or {@link #open} received. */
  public final BlockingQueue<NodeLogRequest> requests = new LinkedBlockingQueue<>();

  public ScriptedKubelet(PkiDirectory pki) throws IOException {
    CertificateSet set = CertificateSet.API_SERVER_NODE;
    server =
        TlsServer.builder()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .identity(
                TlsIdentity.load(
                    pki.certificate(set, "kn1"), pki.key(set, "kn1"), pki.caCertificate(set)))
            .http(exchange -> handler.handle(exchange))
            .start();
  }

  /** A line of container {@code main}, written {@code second} seconds after the epoch. */
  public static LogRecord line(long second, String namespace, String uid, String pod, String text) {
    LogOrigin origin = new LogOrigin(namespace, uid, pod, "pod-uid", "main", 0, "forged");
    return new LogRecord(Instant.ofEpochSecond(second), origin, "stdout", text, false);
  }

  int port() {
    return server.addresses().getFirst().getPort();
  }

  /** Creates a Node object for this kubelet. */
  public void register(TestClient client, String name) throws Exception {
    client.post("/api/v1/nodes", "{'metadata':{'name':'%s'}}".formatted(name)).ok();
    String status =
        "{'status':{'addresses':[{'type':'InternalIP','address':'127.0.0.1'}],"
            + "'daemonEndpoints':{'kubeletEndpoint':{'Port':%d}}}}";
    client
        .patch("/api/v1/nodes/" + name + "/status", "merge-patch", String.format(status, port()))
        .ok();
  }

  public void handles(HttpHandler script) {
    requests.clear();
    handler = script;
  }

  /** Responds with these items and the end of the response, whatever the request asks for. */
  public void sends(LogItem... items) {
    handles(exchange -> write(open(exchange, items), new LogItem.End()));
  }

  /** Starts a response. */
  public ResponseBody open(HttpExchange exchange, LogItem... items) throws IOException {
    requests.add(NodeLogRequest.parse(exchange.body().readAllBytes()));
    ResponseBody body = exchange.stream(200, Headers.empty());
    write(body, items);
    return body;
  }

  public static void write(ResponseBody body, LogItem... items) throws IOException {
    for (LogItem item : items) {
      body.write(LogWireFormat.encode(item));
    }
    body.flush();
  }

  public static void awaitDisconnect(HttpExchange exchange) throws InterruptedException {
    CountDownLatch closed = new CountDownLatch(1);
    exchange.onClose(closed::countDown);
    closed.await();
  }

  @Override
  public void close() {
    server.close();
  }
}
