package kontiki.node.proxy.dns;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Selects the upstream resolver for an external name: that of the longest matching stub domain, or
 * else the default. Immutable, but each resolver has its own cache and state.
 *
 * @param domains the resolvers by lower-case domain
 */
record Elsewhere(DnsSettings settings, Upstream general, Map<DnsName, Upstream> domains) {

  /**
   * Creates the resolvers for these settings.
   *
   * @param node the node's own name servers
   * @param maker creates a resolver for a list of servers
   */
  static Elsewhere of(
      DnsSettings settings,
      Supplier<List<InetSocketAddress>> node,
      Function<Supplier<List<InetSocketAddress>>, Upstream> maker) {
    Map<DnsName, Upstream> domains = new HashMap<>();
    settings
        .stubDomains()
        .forEach((domain, servers) -> domains.put(domain, maker.apply(() -> servers)));
    Supplier<List<InetSocketAddress>> others =
        settings.upstream().isEmpty() ? node : settings::upstream;
    return new Elsewhere(settings, maker.apply(others), domains);
  }

  /** Returns the resolver for a name. */
  Upstream forName(DnsName asked) {
    if (!domains.isEmpty()) {
      List<String> labels = asked.lower().labels();
      for (int start = 0; start < labels.size(); start++) {
        Upstream own = domains.get(new DnsName(labels.subList(start, labels.size())));
        if (own != null) {
          return own;
        }
      }
    }
    return general;
  }
}
