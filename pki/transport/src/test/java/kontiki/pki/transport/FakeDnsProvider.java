package kontiki.pki.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.security.Security;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A DNS resolver whose records tests can change. The JDK loads it as a service provider. */
public final class FakeDnsProvider extends InetAddressResolverProvider {
  private static final Map<String, CompletableFuture<InetAddress>> NAMES =
      new ConcurrentHashMap<>();

  /** Lookups of the name block until the future completes. */
  static void put(String name, CompletableFuture<InetAddress> address) {
    NAMES.put(name, address);
  }

  static void put(String name, String address) {
    put(name, CompletableFuture.completedFuture(InetAddress.ofLiteral(address)));
  }

  @Override
  public InetAddressResolver get(Configuration configuration) {
    // The JDK reads this once, when it caches the first result.
    Security.setProperty("networkaddress.cache.ttl", "0");
    return new Resolver(configuration.builtinResolver());
  }

  @Override
  public String name() {
    return "names of tests";
  }

  private record Resolver(InetAddressResolver fallback) implements InetAddressResolver {
    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
        throws UnknownHostException {
      CompletableFuture<InetAddress> address = NAMES.get(host);
      return address == null ? fallback.lookupByName(host, policy) : Stream.of(address.join());
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
      return fallback.lookupByAddress(address);
    }
  }
}
