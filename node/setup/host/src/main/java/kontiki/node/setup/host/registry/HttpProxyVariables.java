package kontiki.node.setup.host.registry;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.node.setup.host.registry.RegistrySettings.Kind;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/** Captures a command's HTTP_PROXY, HTTPS_PROXY and NO_PROXY, and builds them for containerd. */
public final class HttpProxyVariables {
  private static final String NO_PROXY = "NO_PROXY";

  private HttpProxyVariables() {}

  /**
   * Returns the change that stores an environment's proxy, or no change if it has none. Upper-case
   * names take precedence, as they do for containerd.
   *
   * @throws IllegalArgumentException if a variable is invalid
   */
  public static RegistrySettings capture(Map<String, String> environment) {
    RegistrySettings change = RegistrySettings.NONE;
    boolean hasProxy = false;
    for (String name : RegistrySettings.PROXY_VARIABLES) {
      String value = environment.getOrDefault(name, "").strip();
      if (value.isEmpty()) {
        value = environment.getOrDefault(name.toLowerCase(Locale.ROOT), "").strip();
      }
      if (name.equals(NO_PROXY)) {
        value =
            value.replaceAll("[^!-~&&[^,]]+", ",").replaceAll(",+", ",").replaceAll("^,|,$", "");
      } else if (!value.isEmpty()) {
        try {
          value = RegistryAddresses.proxy(value);
        } catch (IllegalArgumentException invalid) {
          throw new IllegalArgumentException(name + ": " + invalid.getMessage(), invalid);
        }
        hasProxy = true;
      }
      change = change.with(Kind.PROXY, name, value);
    }
    return hasProxy ? change : RegistrySettings.NONE;
  }

  /**
   * Returns the variables for containerd. Each is set in upper and lower case, even if empty, so
   * that containerd inherits none from the shell that started the cluster.
   */
  public static SortedMap<String, String> forRuntime(RegistrySettings settings, NetworkSpec network)
      throws IOException {
    SortedMap<String, String> stored = settings.all(Kind.PROXY);
    if (!stored.isEmpty()) {
      String own = String.join(",", noProxyEntries(network));
      stored.merge(NO_PROXY, own, (given, _) -> given.equals("*") ? given : given + "," + own);
    }
    SortedMap<String, String> variables = new TreeMap<>();
    for (String name : RegistrySettings.PROXY_VARIABLES) {
      variables.put(name, stored.getOrDefault(name, ""));
      variables.put(name.toLowerCase(Locale.ROOT), stored.getOrDefault(name, ""));
    }
    return variables;
  }

  /** Returns the cluster's own addresses and domains, which must bypass the proxy. */
  public static List<String> noProxyEntries(NetworkSpec network) throws IOException {
    List<String> direct = new ArrayList<>(List.of("localhost", "127.0.0.0/8", "::1"));
    direct.addAll(List.of(network.podCidr().split(",")));
    direct.addAll(List.of(network.serviceCidr().split(",")));
    for (String address : network.addresses()) {
      direct.add(
          network.isHostNode()
              ? subnet(address)
              : bridgeCidr(network.slot(), IpFamily.of(address)));
    }
    if (network.isHostNode()) {
      direct.add(network.server().replaceAll(":[0-9]+$|[\\[\\]]", ""));
    }
    direct.addAll(List.of(".svc", "." + network.domain()));
    return direct.stream().distinct().collect(Collectors.toList());
  }

  private static String bridgeCidr(ClusterSlot slot, IpFamily family) {
    return cidr(slot.hostIp(family), family == IpFamily.IPV4 ? 24 : 64);
  }

  /**
   * Returns the subnet of an address, which also covers the other nodes. Listing them individually
   * would restart containerd on every join.
   */
  private static String subnet(String address) throws IOException {
    InetAddress own = InetAddress.ofLiteral(address);
    NetworkInterface link = NetworkInterface.getByInetAddress(own);
    List<InterfaceAddress> assigned = link == null ? List.of() : link.getInterfaceAddresses();
    return assigned.stream()
        .filter(candidate -> own.equals(candidate.getAddress()))
        .map(candidate -> cidr(address, candidate.getNetworkPrefixLength()))
        .findFirst()
        .orElse(address);
  }

  private static String cidr(String address, int prefix) {
    return new Cidr(IpFamily.of(address), IpAddresses.number(address), prefix).toString();
  }
}
