package kontiki.node.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import kontiki.node.gateway.route.CidrLists;
import kontiki.node.gateway.virtualip.InterfaceVirtualIp;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpAddresses;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The flags that put several gateways behind a virtual IP or a load balancer. */
final class GatewayFailoverFlags {
  @Option(
      names = "--virtual-ip",
      split = ",",
      converter = AddressConverter.class,
      paramLabel = "ADDRESS",
      description =
          "An unused address in the nodes' subnet. One gateway has it, and another takes over if"
              + " that one fails. For dual-stack, separate two with a comma. It is the default of"
              + " --publish-address.")
  private List<InetAddress> virtualIps = List.of();

  @Option(
      names = "--proxy-protocol-from",
      split = ",",
      converter = GatewayClusterNetworkFlags.CidrConverter.class,
      paramLabel = "CIDR",
      description =
          "Load balancers that start each connection with a PROXY protocol header, version 1 or"
              + " 2. Their connections without one are closed.")
  private List<Cidr> proxyProtocolSenders = List.of();

  @Option(
      names = "--health-check-port",
      paramLabel = "PORT",
      description =
          "A plain HTTP port for a load balancer's health checks. At shutdown it closes 10 seconds"
              + " before the other ports (default: none).")
  private int healthCheckPort;

  static final class AddressConverter implements ITypeConverter<InetAddress> {
    @Override
    public InetAddress convert(String text) {
      if (!IpAddresses.isAddress(text)) {
        throw new TypeConversionException(text + " is not an IP address, such as 10.0.0.100");
      }
      return InetAddress.ofLiteral(text);
    }
  }

  List<String> virtualIps() {
    return virtualIps.stream().map(IpAddresses::text).toList();
  }

  /** Takes a port that the gateway listens on. */
  Optional<InterfaceVirtualIp> virtualIp(int port) {
    return virtualIps.isEmpty()
        ? Optional.empty()
        : Optional.of(new InterfaceVirtualIp(virtualIps, port));
  }

  void checkHost() throws IOException {
    try {
      new InterfaceVirtualIp(virtualIps, 0).check();
    } catch (IOException e) {
      throw new IOException("--virtual-ip " + e.getMessage(), e);
    }
  }

  boolean sendsProxyProtocol(InetAddress peer) {
    return !proxyProtocolSenders.isEmpty() && CidrLists.anyContains(proxyProtocolSenders, peer);
  }

  /** Returns 0 if there is none. */
  int healthCheckPort() {
    return healthCheckPort;
  }
}
