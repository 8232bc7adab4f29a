package kontiki.kvstore.server;

import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import kontiki.kvstore.server.front.ClientHttpHandler;
import kontiki.kvstore.server.memory.ClientMemory;
import kontiki.kvstore.server.memory.GrpcCallMemory;
import kontiki.pki.transport.HttpHandler;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import kontiki.pki.transport.TransportLimits;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listeners for {@code --listen-client-urls} and, if set, {@code --listen-client-http-urls} and
 * {@code --listen-metrics-urls}. Either all are opened or none. Thread-safe.
 */
final class ClientListeners {
  private static final Logger LOG = LoggerFactory.getLogger(ClientListeners.class);

  /** Shorter than the 4 seconds after which {@code kontiki down} kills a member. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

  private final List<TlsServer> servers = new ArrayList<>();

  private ClientListeners() {}

  /**
   * @param neverBlocks matches the gRPC methods that hand off their request without blocking
   */
  static ClientListeners start(
      EtcdConfig config,
      @Nullable TlsIdentity identity,
      ClientHttpHandler httpHandler,
      List<ServerServiceDefinition> services,
      Predicate<String> neverBlocks,
      ClientMemory memory)
      throws IOException {
    ClientListeners listeners = new ClientListeners();
    TransportLimits limits =
        TransportLimits.DEFAULT
            .withGrpcMessageBytes(config.limits().messageBytes())
            .withStreamsPerConnection(config.limits().maxStreams())
            .withDrain(DRAIN_TIMEOUT);
    EtcdConfig.Certificates certificates = config.clients().tls();
    TlsServer.ClientAuth clientAuth =
        certificates == null || certificates.trust() == null
            ? TlsServer.ClientAuth.NONE
            : TlsServer.ClientAuth.REQUIRED;
    List<String> http = config.clients().http().urls();
    List<String> metrics = config.clients().http().metricsUrls();
    try {
      TlsServer.Builder main = builder("--listen-client-urls", config.clients().listen(), identity);
      main.grpc(services)
          .neverBlocks(neverBlocks)
          .grpcAccounts(method -> new GrpcCallMemory(memory, method));
      listeners.add(http.isEmpty() ? main.http(httpHandler) : main, clientAuth, limits);
      if (!http.isEmpty()) {
        TlsServer.Builder httpOnly = builder("--listen-client-http-urls", http, identity);
        listeners.add(httpOnly.http(httpHandler), clientAuth, limits);
      }
      if (!metrics.isEmpty()) {
        HttpHandler monitoring = httpHandler.withoutGateway();
        listeners.add(
            builder("--listen-metrics-urls", metrics, identity).http(monitoring),
            clientAuth,
            limits);
      }
      return listeners;
    } catch (IOException failure) {
      listeners.closeWhenIdle(() -> false);
      throw failure;
    }
  }

  private static TlsServer.Builder builder(
      String flag, List<String> urls, @Nullable TlsIdentity identity) {
    TlsServer.Builder builder = TlsServer.builder();
    if (identity != null) {
      builder.identity(identity);
    }
    for (String url : urls) {
      EndpointUrl endpoint = EndpointUrl.parse(flag, url);
      SocketAddress address = endpoint.socketAddress();
      if (endpoint.isEncrypted()) {
        builder.listen(address);
      } else {
        builder.listenPlain(address);
        if (!endpoint.isLocal()) {
          LOG.warn(
              "{} {} is not encrypted: traffic can be read and modified in transit, and neither"
                  + " side is authenticated; use https:// with --cert-file",
              flag,
              url);
        }
      }
    }
    return builder;
  }

  private void add(
      TlsServer.Builder builder, TlsServer.ClientAuth clientAuth, TransportLimits limits)
      throws IOException {
    servers.add(builder.clientAuth(clientAuth).limits(limits).start());
  }

  /** Returns the bound addresses, with the actual ports. */
  List<InetSocketAddress> addresses() {
    return servers.stream().flatMap(server -> server.addresses().stream()).toList();
  }

  /** See {@link TlsServer#closeWhenIdle}. */
  void closeWhenIdle(BooleanSupplier isBusy) {
    servers.forEach(server -> server.closeWhenIdle(isBusy));
  }
}
