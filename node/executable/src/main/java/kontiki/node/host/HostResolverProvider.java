package kontiki.node.host;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.security.Security;
import java.util.stream.Stream;

/**
 * The JDK's resolver, without the lookup of this host's name in {@code RuntimeMXBean.getName()}.
 * Ratis calls that for the text of a lock file, so a name server that does not respond would delay
 * every start of a datastore member. The JDK loads this class as a service. Thread-safe.
 */
public final class HostResolverProvider extends InetAddressResolverProvider {
  /** Called by {@link java.util.ServiceLoader}. */
  public HostResolverProvider() {}

  @Override
  public InetAddressResolver get(Configuration configuration) {
    // Otherwise a real lookup of the host's name would get the skipped one's result from the cache.
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    return new Resolver(configuration.builtinResolver());
  }

  @Override
  public String name() {
    return "kontiki";
  }

  private record Resolver(InetAddressResolver builtin) implements InetAddressResolver {
    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
        throws UnknownHostException {
      if (StackWalker.getInstance().walk(frames -> frames.anyMatch(Resolver::isRuntimeBean))) {
        throw new UnknownHostException(host); // The caller then uses "localhost".
      }
      return builtin.lookupByName(host, policy);
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
      return builtin.lookupByAddress(address);
    }

    private static boolean isRuntimeBean(StackWalker.StackFrame frame) {
      return frame.getClassName().equals("sun.management.RuntimeImpl");
    }
  }
}
