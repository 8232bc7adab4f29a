package kontiki.pki.transport;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import kontiki.base.tls.ForeignCertificates;
import kontiki.base.tls.InsecureTrustManager;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.internal.proxy.Tunnel;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 client for servers that cannot be authenticated, such as those in pods. It uses
 * plaintext, or TLS without verification, and presents no client certificate. Never send secrets
 * with it. Thread-safe.
 */
public class InsecureHttpClient implements HttpRequester, AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final SSLContext tls = insecureContext();
  private final @Nullable Tunnel tunnel;
  private final JdkHttpClient client;

  public InsecureHttpClient() {
    this(EgressRoute.DIRECT);
  }

  public InsecureHttpClient(EgressRoute route) {
    this.tunnel = route.tunnel;
    this.client = newClient();
  }

  private JdkHttpClient newClient() {
    return new JdkHttpClient(
        HttpClient.newBuilder()
            .sslContext(tls)
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(tunnel == null ? HttpClient.Builder.NO_PROXY : tunnel.proxySelector()));
  }

  private static SSLContext insecureContext() {
    try {
      return ForeignCertificates.clientContext(null, new InsecureTrustManager());
    } catch (GeneralSecurityException e) {
      throw new PkiException("cannot create a TLS context", e);
    }
  }

  @Override
  public HttpResponse<InputStream> send(HttpRequest request)
      throws IOException, InterruptedException {
    if (tunnel == null) {
      DeadPeerDetection.enable(request.uri());
      return client.get().send(request, HttpResponse.BodyHandlers.ofInputStream());
    }
    // Without TLS, the JDK would reuse the connection to the tunnel for another server.
    HttpClient once = newClient().get();
    try {
      return once.send(tunnel.route(request), HttpResponse.BodyHandlers.ofInputStream());
    } finally {
      once.shutdown();
    }
  }

  @Override
  public UpgradedConnection upgrade(UpgradedConnection.Request request) throws IOException {
    if (tunnel != null) {
      return UpgradedConnection.open(tunnel.connect(request.uri(), tls), CONNECT_TIMEOUT, request);
    }
    boolean useTls = "https".equals(request.uri().getScheme());
    Socket socket = useTls ? tls.getSocketFactory().createSocket() : new Socket();
    return UpgradedConnection.open(socket, CONNECT_TIMEOUT, request);
  }

  /** Aborts all requests in progress. */
  @Override
  public void close() {
    client.close();
  }
}
