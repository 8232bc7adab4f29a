package kontiki.e2e.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Runs the {@link EchoBackend} and several HTTPS clients until its input ends. For each attempt it
 * prints the client, the start and end in milliseconds, and the result. Clients use POST, so that
 * no library repeats a failed request.
 */
final class LoadProgram {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final String address;
  private final SSLContext tls;

  private LoadProgram(String address, Path certificate)
      throws IOException, GeneralSecurityException {
    this.address = address;
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(certificate)) {
      trusted.setCertificateEntry(
          "gateway", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    tls = SSLContext.getInstance("TLS");
    tls.init(null, managers.getTrustManagers(), null);
  }

  /** Takes the gateway's address and the file of its certificate. */
  static void main(String... args) throws IOException, GeneralSecurityException {
    LoadProgram load = new LoadProgram(args[0], Path.of(args[1]));
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    ScheduledExecutorService timers = Executors.newScheduledThreadPool(6);
    ServerSocket backend = new ServerSocket(EchoBackend.PORT);
    var _ = threads.submit(() -> EchoBackend.serve(backend, threads));
    HttpClient http1 = load.client(HttpClient.Version.HTTP_1_1);
    HttpClient http2 = load.client(HttpClient.Version.HTTP_2);
    repeat(timers, 50, () -> report("http1", () -> load.post(http1, "/echo")));
    repeat(timers, 50, () -> report("http2", () -> load.post(http2, "/echo")));
    repeat(timers, 50, () -> report("slow", () -> load.post(http1, "/echo/slow")));
    repeat(timers, 50, () -> report("websocket", () -> load.awaitClose(http1)));
    // These overlap, so that one that waits for a dead host does not delay the next.
    repeat(timers, 250, () -> threads.execute(() -> report("pods", load::getOnNewConnection)));
    var _ = System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }

  private static void repeat(ScheduledExecutorService timers, int millis, Runnable attempt) {
    var _ = timers.scheduleWithFixedDelay(attempt, 0, millis, TimeUnit.MILLISECONDS);
  }

  private static void report(String client, Callable<String> attempt) {
    long start = System.currentTimeMillis();
    String result;
    try {
      result = attempt.call();
    } catch (Exception failure) {
      result = failure.toString();
    }
    System.out.println(
        client + " " + start + " " + System.currentTimeMillis() + " " + result.replace('\n', ' '));
  }

  private HttpClient client(HttpClient.Version version) {
    return HttpClient.newBuilder().version(version).sslContext(tls).connectTimeout(TIMEOUT).build();
  }

  private String post(HttpClient client, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://" + address + path))
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private String getOnNewConnection() throws IOException {
    try (Socket socket = tls.getSocketFactory().createSocket()) {
      socket.connect(new InetSocketAddress(address, 443), (int) TIMEOUT.toMillis());
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(ISO_8859_1));
      String response = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
      return response.replaceFirst("(?s)^HTTP/1.1 (\\d+).*\r\n\r\n", "$1 ");
    }
  }

  /** Returns the status of the Close frame; 1006 or an exception if there is none. */
  private String awaitClose(HttpClient client) {
    CompletableFuture<Integer> closed = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            closed.complete(status);
            return closed;
          }

          @Override
          public void onError(WebSocket socket, Throwable error) {
            closed.completeExceptionally(error);
          }
        };
    var _ =
        client
            .newWebSocketBuilder()
            .buildAsync(URI.create("wss://" + address + "/echo"), listener)
            .join();
    return closed.join().toString();
  }
}
