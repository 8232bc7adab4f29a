package kontiki.node.proxy.dns;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.orchestrator.objects.settings.CoreDnsCustomConfig;

/**
 * Selects the upstream resolver for an external name: that of the longest matching stub domain, or
 * else the default. Immutable, but each resolver has its own cache and state.
 *
 * @param stubDomains the resolvers by lower-case domain
 */
record DnsForwarders(
    DnsSettings settings,
    UpstreamDnsResolver defaultResolver,
    Map<DnsName, UpstreamDnsResolver> stubDomains) {

  /**
   * Creates the resolvers for these settings.
   *
   * @param nodeServers the node's own name servers
   * @param resolverFactory creates a resolver for a list of servers
   */
  static DnsForwarders of(
      DnsSettings settings,
      Supplier<List<InetSocketAddress>> nodeServers,
      Function<Supplier<List<InetSocketAddress>>, UpstreamDnsResolver> resolverFactory) {
    Map<DnsName, UpstreamDnsResolver> resolvers = new HashMap<>();
    settings
        .servers()
        .forEach((zone, servers) ->
            resolvers.put(
                DnsName.of(zone),
                resolverFactory.apply(
                    servers.equals(CoreDnsCustomConfig.NODE_SERVERS)
                        ? nodeServers
                        : () -> servers)));
    return new DnsForwarders(
        settings, Objects.requireNonNull(resolvers.remove(DnsName.ROOT)), resolvers);
  }

  /** Returns the resolver for a name. */
  UpstreamDnsResolver forName(DnsName name) {
    if (!stubDomains.isEmpty()) {
      List<String> labels = name.toLowerCase().labels();
      for (int start = 0; start < labels.size(); start++) {
        UpstreamDnsResolver resolver =
            stubDomains.get(new DnsName(labels.subList(start, labels.size())));
        if (resolver != null) {
          return resolver;
        }
      }
    }
    return defaultResolver;
  }
}
