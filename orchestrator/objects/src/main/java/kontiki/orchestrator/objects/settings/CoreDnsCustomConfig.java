package kontiki.orchestrator.objects.settings;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.base.Internal;

/**
 * The supported entries of k3s' ConfigMap {@code kube-system/coredns-custom}. A key {@code
 * *.server} has server blocks, and a key {@code *.override} has plugins for the root zone. It does
 * not change after {@link #parse}.
 *
 * @param blocks by zone; there always is one for the root
 * @param forwards the servers by zone, or {@link #NODE_SERVERS}; none if the zone is refused
 * @param unreadable the keys of which nothing could be parsed
 */
@Internal
public record CoreDnsCustomConfig(
    Map<String, DnsServerBlock> blocks,
    Map<String, List<InetSocketAddress>> forwards,
    Set<String> unreadable,
    List<String> problems) {
  public static final String NAME = "coredns-custom";

  /** Stands for the servers in the node's resolv.conf. */
  public static final List<InetSocketAddress> NODE_SERVERS =
      List.of(InetSocketAddress.createUnresolved("resolv.conf", DnsEntry.PORT));

  /** Parses the ConfigMap's data. Pure, and never throws. */
  public static CoreDnsCustomConfig parse(Map<String, String> data) {
    CoreDnsCustomConfig config =
        new CoreDnsCustomConfig(
            new HashMap<>(Map.of(".", new DnsServerBlock())),
            new HashMap<>(),
            new HashSet<>(),
            new ArrayList<>());
    new CoreDnsCustomParser(new TreeMap<>(data), config).parse();
    return config;
  }

  /** Returns the block of the longest zone that contains a name. */
  public DnsServerBlock blockOf(String name) {
    for (String zone = name; ; zone = DnsEntry.parent(zone)) {
      DnsServerBlock block = blocks.get(zone);
      if (block != null) {
        return block;
      }
    }
  }
}
