package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The data from which one Service's DNS records are built. All names are lower case.
 *
 * @param addresses the ClusterIPs; empty for a headless Service
 * @param externalName the target of an ExternalName Service
 * @param hosts the endpoints to publish
 * @param created the Service's creation time, as a string that sorts chronologically
 * @param imported the data for {@code clusterset.local}, if the Service backs a ServiceImport
 * @param aliases more names for the Compose pods of the namespace
 */
public record ServiceDnsInfo(
    String namespace,
    String name,
    List<InetAddress> addresses,
    Optional<DnsName> externalName,
    List<Port> ports,
    List<Host> hosts,
    String created,
    Optional<ServiceDnsInfo> imported,
    List<String> aliases) {

  /** A port. Unnamed ports have no SRV name of their own. */
  public record Port(String name, String protocol, int number) {}

  /**
   * An endpoint and the ports that it listens on.
   *
   * @param hostname one label, or {@code HOST.CLUSTER} in {@code clusterset.local}
   * @param isPod whether the EndpointSlice controller found a pod of the namespace at the address
   */
  public record Host(String hostname, InetAddress address, List<Port> ports, boolean isPod) {}

  /** Creates an instance without a creation time. */
  public ServiceDnsInfo(
      String namespace,
      String name,
      List<InetAddress> addresses,
      Optional<DnsName> externalName,
      List<Port> ports,
      List<Host> hosts) {
    this(namespace, name, addresses, externalName, ports, hosts, "", Optional.empty(), List.of());
  }

  public ServiceDnsInfo {
    addresses = List.copyOf(addresses);
    ports = List.copyOf(ports);
    hosts = List.copyOf(hosts);
    aliases = List.copyOf(aliases);
  }

  boolean isHeadless() {
    return addresses.isEmpty() && externalName.isEmpty();
  }
}
