package kontiki.orchestrator.apiserver.monitoring;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import kontiki.orchestrator.apiserver.ApiServerConfiguration;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.EgressRoute;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/** The clients that relay metrics, one for each CA, created on first use. Thread-safe. */
final class MetricsClients implements AutoCloseable {
  private final ApiServerConfiguration configuration;
  private final Map<String, HttpsClient> clients = new HashMap<>();

  MetricsClients(ApiServerConfiguration configuration) {
    this.configuration = configuration;
  }

  HttpsClient components() {
    return components("components", EgressRoute.DIRECT);
  }

  HttpsClient nodeComponents() {
    return components("nodes", configuration.outbound().egress().cluster());
  }

  private HttpsClient components(String name, EgressRoute route) {
    var tls = required(configuration.diagnostics().metrics().tls(), "--metrics-client-certificate");
    return client(
        name, route, () -> TlsIdentity.load(tls.certificate(), tls.privateKey(), tls.caFile()));
  }

  HttpsClient etcd() {
    var tls = required(configuration.store().tls(), "--etcd-certfile");
    return client(
        "etcd",
        EgressRoute.DIRECT,
        () -> TlsIdentity.load(tls.certificate(), tls.privateKey(), tls.caFile()));
  }

  /** Returns a client that other API servers accept as an authenticating proxy. */
  HttpsClient apiServers() {
    var tls = required(configuration.outbound().frontProxy(), "--proxy-client-cert-file");
    Path[] trusted = configuration.serving().clientCaFiles().toArray(Path[]::new);
    return client(
        "apiservers",
        EgressRoute.DIRECT,
        () -> TlsIdentity.load(tls.certificate(), tls.privateKey(), trusted));
  }

  private static <T> T required(@Nullable T tls, String flag) {
    if (tls == null) {
      throw ApiErrors.unavailable(
          "this API server has no client certificate for the target: start it with " + flag);
    }
    return tls;
  }

  private HttpsClient client(String name, EgressRoute route, Supplier<TlsIdentity> identity) {
    synchronized (clients) {
      HttpsClient existing = clients.get(name);
      if (existing != null) {
        return existing;
      }
    }
    // A client holds no resources until its first request, so an unused one needs no closing.
    HttpsClient created = HttpsClient.create(identity.get()).via(route);
    synchronized (clients) {
      return clients.computeIfAbsent(name, _ -> created);
    }
  }

  @Override
  public void close() {
    synchronized (clients) {
      clients.values().forEach(HttpsClient::close);
    }
  }
}
