package kontiki.orchestrator.component;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import kontiki.pki.ca.CertificateExpiry;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * A picocli mixin with the flags of a component's health server, named as in Kubernetes. Clients
 * must present a certificate.
 */
public final class HealthFlags {
  @Option(
      names = "--bind-address",
      defaultValue = "127.0.0.1",
      paramLabel = "ADDRESS",
      description = "The IP address to serve health checks and metrics on (default: 127.0.0.1).")
  private String address = "127.0.0.1";

  @Option(
      names = "--secure-port",
      paramLabel = "PORT",
      description = "The port for /healthz, /livez, /readyz and /metrics (default: 0, disabled).")
  private @Nullable Integer port;

  @Option(
      names = "--tls-cert-file",
      paramLabel = "FILE",
      description = "The TLS serving certificate for --secure-port.")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-private-key-file",
      paramLabel = "FILE",
      description = "The private key for --tls-cert-file.")
  private @Nullable Path key;

  @Option(
      names = "--client-ca-file",
      paramLabel = "FILE",
      description = "The CA that verifies client certificates.")
  private @Nullable Path clientCa;

  /** Called by picocli. */
  public HealthFlags() {}

  /** Returns the port, or 0 if the server is disabled. */
  public int port() {
    return port == null ? 0 : port;
  }

  InetSocketAddress address(int defaultPort) {
    return new InetSocketAddress(address, port == null ? defaultPort : port);
  }

  @Nullable Path certificate() {
    return certificate;
  }

  @Nullable Path key() {
    return key;
  }

  @Nullable Path clientCa() {
    return clientCa;
  }

  /** Starts a server with only the health endpoints. Returns empty if no port is set. */
  public Optional<TlsServer> serve(Health health) throws IOException {
    return serve(health, Map.of());
  }

  /**
   * Starts the server, or returns empty if no port is set.
   *
   * @param extraHandlers additional handlers, by path
   * @throws IOException if the port is in use
   * @throws IllegalArgumentException if a required file flag is missing
   */
  public Optional<TlsServer> serve(Health health, Map<String, HttpHandler> extraHandlers)
      throws IOException {
    if (port() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        TlsServer.builder()
            .listen(address(0))
            .identity(
                TlsIdentity.load(
                    requireFlag(certificate, "--tls-cert-file"),
                    requireFlag(key, "--tls-private-key-file"),
                    requireFlag(clientCa, "--client-ca-file")))
            .http(exchange -> handle(exchange, health, extraHandlers))
            .start());
  }

  static Path requireFlag(@Nullable Path file, String flag) {
    if (file == null) {
      throw new IllegalArgumentException("--secure-port needs " + flag);
    }
    return file;
  }

  static void handle(HttpExchange exchange, Health health, Map<String, HttpHandler> extraHandlers)
      throws Exception {
    if (exchange.peerCertificates().stream().limit(1).anyMatch(CertificateExpiry::hasExpired)) {
      exchange.respond(401, "Unauthorized: the client certificate has expired\n");
      return;
    }
    Optional<Health.Answer> response =
        health.answer(exchange.path(), exchange.query("verbose").isPresent());
    HttpHandler handler = extraHandlers.get(exchange.path());
    if (response.isPresent()) {
      exchange.respond(response.get().status(), response.get().text());
    } else if (handler != null) {
      handler.handle(exchange);
    } else {
      exchange.respond(404, "404 page not found\n");
    }
  }
}
