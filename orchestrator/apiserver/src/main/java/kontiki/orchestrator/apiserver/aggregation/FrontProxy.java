package kontiki.orchestrator.apiserver.aggregation;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.outbound.ServiceResolver;
import kontiki.orchestrator.apiserver.outbound.WebhookEndpoint;
import kontiki.orchestrator.apiserver.proxying.StreamCopier;
import kontiki.pki.transport.EgressRoute;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.ServerVerification;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.UpgradedConnection;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to aggregated API servers with the front proxy client certificate, which lets this
 * server pass the user in request headers. Thread-safe.
 */
public final class FrontProxy implements AutoCloseable {
  private static final int MAX_CLIENTS = 64;

  private final @Nullable TlsIdentity identity;
  private final ServiceResolver services;
  private final EgressRoute route;
  private final Map<ServerVerification, HttpsClient> clients =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ServerVerification, HttpsClient> eldest) {
          // The evicted client is not closed. It shuts down once its in-flight requests finish.
          return size() > MAX_CLIENTS;
        }
      };

  /**
   * @param identity null if no proxy client certificate is configured
   */
  public FrontProxy(@Nullable TlsIdentity identity, ServiceResolver services, EgressRoute route) {
    this.route = route;
    this.identity = identity;
    this.services = services;
  }

  /** Returns a request builder for an aggregated server, with the user's identity headers set. */
  HttpRequest.Builder request(WebhookEndpoint target, String pathAndQuery, ApiUserInfo user)
      throws IOException {
    String host = services.host(target.namespace(), target.service(), target.port());
    return request(
        URI.create("https://" + IpAddresses.withPort(host, target.port()) + pathAndQuery), user);
  }

  /** Returns a request builder with the user's identity headers set. */
  public static HttpRequest.Builder request(URI url, ApiUserInfo user) {
    HttpRequest.Builder request = HttpRequest.newBuilder(url);
    request.header("X-Remote-User", Headers.encodeText(user.name()));
    if (!user.uid().isEmpty()) {
      request.header("X-Remote-Uid", Headers.encodeText(user.uid()));
    }
    user.groups().forEach(group -> request.header("X-Remote-Group", Headers.encodeText(group)));
    user.extra()
        .forEach((key, values) -> {
          String name = URLEncoder.encode(key.toLowerCase(Locale.ROOT), StandardCharsets.UTF_8);
          values.forEach(
              value -> request.header("X-Remote-Extra-" + name, Headers.encodeText(value)));
        });
    return request;
  }

  HttpResponse<InputStream> send(WebhookEndpoint target, HttpRequest request)
      throws IOException, InterruptedException {
    return client(target).send(request);
  }

  /** Sends a protocol upgrade request. The caller must close the connection. */
  UpgradedConnection upgrade(WebhookEndpoint target, HttpRequest request, String protocol)
      throws IOException {
    Headers headers = StreamCopier.upgradeHeaders(request, protocol);
    return client(target)
        .upgrade(new UpgradedConnection.Request(request.method(), request.uri(), headers));
  }

  private HttpsClient client(WebhookEndpoint target) throws IOException {
    TlsIdentity clientIdentity = identity;
    if (clientIdentity == null) {
      throw new IOException(
          "this API server has no client certificate for aggregated API servers: start it with"
              + " --proxy-client-cert-file, --proxy-client-key-file and"
              + " --requestheader-client-ca-file");
    }
    ServerVerification verification =
        target.insecureSkipTlsVerify()
            ? ServerVerification.skip(target.serverName())
            : new ServerVerification(target.serverName(), target.caPem());
    synchronized (clients) {
      return clients.computeIfAbsent(
          verification, server -> HttpsClient.createForServer(clientIdentity, server).via(route));
    }
  }

  @Override
  public void close() {
    synchronized (clients) {
      clients.values().forEach(HttpsClient::close);
      clients.clear();
    }
  }
}
