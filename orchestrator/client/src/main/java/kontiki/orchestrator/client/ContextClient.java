package kontiki.orchestrator.client;

import java.io.IOException;
import java.net.URI;
import java.util.Objects;
import kontiki.orchestrator.client.internal.kubeconfig.ExecPlugin;
import kontiki.orchestrator.client.internal.transport.ReadTimeout;
import kontiki.pki.ca.PkiException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.Http1Client;
import kontiki.pki.transport.Http2Client;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.UpgradedConnection;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client with the credentials, proxy and TLS settings of a kubeconfig context. It is the
 * layer below {@link ApiClient}. Thread-safe.
 */
public final class ContextClient implements AutoCloseable {
  private static final int UNAUTHORIZED = 401;
  private static final byte[] NO_BODY = {};

  private final ContextSettings settings;
  private final TlsIdentity identity;
  private final @Nullable ExecPlugin plugin;
  private final URI server;
  private final @Nullable Http2Client http2;
  private volatile boolean serverLacksHttp2;
  private TlsIdentity presented;
  private Http1Client http1;

  /** For upgrades; created on first use. */
  private @Nullable HttpsClient jdkClient;

  /** The plugin's certificate that the client presents; empty if none. */
  private String pluginCertificate = "";

  private boolean closed;

  private ContextClient(
      ContextSettings settings,
      TlsIdentity identity,
      @Nullable ExecPlugin plugin,
      URI server,
      boolean isComponent) {
    this.settings = settings;
    this.identity = identity;
    this.plugin = plugin;
    this.server = server;
    this.presented = identity;
    this.http1 = new Http1Client(identity, server, settings.serverName(), settings.proxy());
    boolean isDirect = settings.serverName() == null && settings.proxy() == null;
    this.http2 =
        isComponent && isDirect && plugin == null ? new Http2Client(identity, server) : null;
  }

  /**
   * Creates a client for the current context. A credential plugin first runs for the first request.
   *
   * @throws IllegalArgumentException if the context is unusable; the message says why
   */
  public static ContextClient of(KubeConfig config) {
    return create(config, false);
  }

  /**
   * Like {@link #of}, for a long-running process. It uses {@link Http2Client} where the context and
   * the server allow it, which takes longer to load, but shares one connection among all requests.
   */
  public static ContextClient forComponent(KubeConfig config) {
    return create(config, true);
  }

  private static ContextClient create(KubeConfig config, boolean isComponent) {
    ContextSettings settings = config.settings();
    Connection connection = settings.connection();
    try {
      return new ContextClient(
          settings, connection.identity(), settings.newPlugin(), connection.server(), isComponent);
    } catch (IOException | PkiException e) {
      throw new IllegalArgumentException(
          "cannot use the kubeconfig's certificates: " + e.getMessage(), e);
    }
  }

  /** Returns a client with the same credentials for an API server of the same cluster. */
  public ContextClient withServer(URI other) {
    return new ContextClient(settings, identity, plugin, other, http2 != null);
  }

  /** Returns the URL of the API server, without a trailing slash. */
  public URI server() {
    return server;
  }

  /** Sends a request with the credentials, and waits for the response headers. */
  public Http2Client.Response send(ApiRequest request, String userAgent)
      throws IOException, InterruptedException {
    Headers headers = request.headers().with("user-agent", userAgent);
    byte[] body = Objects.requireNonNullElse(request.body(), NO_BODY);
    if (http2 != null && !serverLacksHttp2) {
      try {
        return http2.send(
            request.method(), request.path(), withToken(headers, null), body, request.timeout());
      } catch (Http2Client.Http2UnsupportedException e) {
        serverLacksHttp2 = true;
      }
    }
    ExecPlugin.Credential credential = plugin == null ? null : plugin.credential();
    Headers all = withToken(headers, credential);
    var timeouts = new Http1Client.Timeouts(request.timeout(), ReadTimeout.of(request));
    Http2Client.Response response =
        http1(credential).send(request.method(), request.path(), all, body, timeouts);
    observe(response.status(), credential);
    return response;
  }

  private Headers withToken(Headers headers, ExecPlugin.@Nullable Credential credential)
      throws IOException {
    String token = token(credential);
    return token == null
        ? headers
        : headers.without("authorization").with("authorization", "Bearer " + token);
  }

  /** Adds the credentials to the headers, and requests a protocol upgrade on a new connection. */
  public UpgradedConnection upgrade(String method, String path, Headers.Builder headers)
      throws IOException, InterruptedException {
    ExecPlugin.Credential credential = plugin == null ? null : plugin.credential();
    String token = token(credential);
    if (token != null) {
      headers.add("authorization", "Bearer " + token);
    }
    URI uri = URI.create(server + path);
    UpgradedConnection upgraded =
        jdkClient(credential).upgrade(new UpgradedConnection.Request(method, uri, headers.build()));
    observe(upgraded.status(), credential);
    return upgraded;
  }

  private @Nullable String token(ExecPlugin.@Nullable Credential credential) throws IOException {
    if (credential == null) {
      return settings.connection().bearer();
    }
    return credential.token().isEmpty() ? null : credential.token();
  }

  private void observe(int status, ExecPlugin.@Nullable Credential credential)
      throws InterruptedException {
    if (status == UNAUTHORIZED && plugin != null && credential != null) {
      plugin.invalidate(credential);
    }
  }

  /** As in client-go, a new certificate from the plugin closes the connections of the old one. */
  private synchronized Http1Client http1(ExecPlugin.@Nullable Credential credential)
      throws IOException {
    if (credential != null && !closed && !credential.certificate().equals(pluginCertificate)) {
      presented = credential.certificate().isEmpty() ? identity : identityOf(credential);
      pluginCertificate = credential.certificate();
      closeConnections();
      http1 = new Http1Client(presented, server, settings.serverName(), settings.proxy());
    }
    return http1;
  }

  private synchronized HttpsClient jdkClient(ExecPlugin.@Nullable Credential credential)
      throws IOException {
    var _ = http1(credential);
    if (jdkClient == null) {
      jdkClient =
          settings.serverName() == null && settings.proxy() == null
              ? HttpsClient.create(presented)
              : HttpsClient.createTunneled(
                  presented, server, settings.serverName(), settings.proxy());
    }
    return jdkClient;
  }

  private TlsIdentity identityOf(ExecPlugin.Credential credential) throws IOException {
    try {
      return TlsIdentity.ofPem(
          credential.certificate(), credential.key(), settings.connection().authority().pem());
    } catch (PkiException e) {
      throw new IOException(
          "the credential plugin's certificate is unusable: " + e.getMessage(), e);
    }
  }

  private void closeConnections() {
    http1.close();
    if (jdkClient != null) {
      jdkClient.close();
      jdkClient = null;
    }
  }

  /** Aborts all requests in progress. */
  @Override
  public synchronized void close() {
    closed = true;
    if (http2 != null) {
      http2.close();
    }
    closeConnections();
  }
}
