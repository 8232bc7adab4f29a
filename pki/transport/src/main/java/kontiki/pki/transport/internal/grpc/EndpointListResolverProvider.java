package kontiki.pki.transport.internal.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import kontiki.pki.transport.internal.netty.SocketAddresses;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the gRPC target {@code kontiki:///HOST:PORT,HOST:PORT} to its endpoints. Each endpoint
 * keeps its own host name for certificate verification. Stateless.
 */
public final class EndpointListResolverProvider extends NameResolverProvider {
  private static final String SCHEME = "kontiki";
  private static final Set<String> SCHEMES = Set.of("https", "http");

  private static final class Registration {
    static final boolean DONE = register();

    private static boolean register() {
      NameResolverRegistry.getDefaultRegistry().register(new EndpointListResolverProvider());
      return true;
    }
  }

  /** Returns whether all use {@code http://}. Throws IllegalArgumentException if only some do. */
  public static boolean arePlaintext(List<URI> endpoints) {
    long plain = endpoints.stream().filter(one -> "http".equals(one.getScheme())).count();
    if (plain > 0 && plain < endpoints.size()) {
      throw new IllegalArgumentException("some endpoints are http:// and some are not");
    }
    return plain > 0;
  }

  /** Returns the gRPC target for the endpoints. */
  public static String target(List<URI> endpoints) {
    if (endpoints.isEmpty() || !Registration.DONE) {
      throw new IllegalArgumentException("no endpoint is given");
    }
    return SCHEME
        + ":///"
        + endpoints.stream()
            .map(EndpointListResolverProvider::hostPort)
            .collect(Collectors.joining(","));
  }

  private static String hostPort(URI endpoint) {
    if (!SCHEMES.contains(String.valueOf(endpoint.getScheme()))
        || endpoint.getHost() == null
        || endpoint.getPort() < 0) {
      throw new IllegalArgumentException(
          "endpoint '" + endpoint + "' is not of the form https://HOST:PORT");
    }
    return endpoint.getHost() + ":" + endpoint.getPort();
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    if (!SCHEME.equals(target.getScheme())) {
      return null;
    }
    List<String> hostPorts = List.of(target.getPath().substring(1).split(","));
    return new EndpointListResolver(hostPorts, args);
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  /** The lowest priority: this provider must never be the default for other targets. */
  @Override
  protected int priority() {
    return 0;
  }

  @Override
  public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
    return Set.of(InetSocketAddress.class);
  }

  /** Re-resolves host names, since one, such as a pod's, can change or briefly lose its address. */
  private static final class EndpointListResolver extends NameResolver {
    private final List<String> hostPorts;
    private final Executor lookupExecutor;
    private final SynchronizationContext syncContext;
    private final AtomicBoolean resolving = new AtomicBoolean();
    private @Nullable Listener2 listener;
    private List<EquivalentAddressGroup> lastResolved = List.of();

    EndpointListResolver(List<String> hostPorts, Args args) {
      this.hostPorts = hostPorts;
      this.lookupExecutor = Objects.requireNonNullElse(args.getOffloadExecutor(), Runnable::run);
      this.syncContext = args.getSynchronizationContext();
    }

    @Override
    public String getServiceAuthority() {
      return hostPorts.getFirst();
    }

    @Override
    public void start(Listener2 newListener) {
      listener = newListener;
      refresh();
    }

    /** Called after a connection failure, and periodically. */
    @Override
    public void refresh() {
      if (resolving.compareAndSet(false, true)) {
        lookupExecutor.execute(() -> {
          try {
            List<EquivalentAddressGroup> found =
                hostPorts.stream().map(EndpointListResolver::resolve).toList();
            syncContext.execute(() -> publish(found));
          } finally {
            resolving.set(false);
          }
        });
      }
    }

    private static EquivalentAddressGroup resolve(String hostPort) {
      return new EquivalentAddressGroup(
          SocketAddresses.resolve(hostPort),
          Attributes.newBuilder()
              .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, hostPort)
              .build());
    }

    private void publish(List<EquivalentAddressGroup> found) {
      if (listener != null && !found.equals(lastResolved)) {
        lastResolved = found;
        Status status =
            listener.onResult2(
                ResolutionResult.newBuilder()
                    .setAddressesOrError(StatusOr.fromValue(found))
                    .build());
        assert status != null;
      }
    }

    @Override
    public void shutdown() {}
  }
}
