package kontiki.node.gateway;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.route.AddressGuard;
import kontiki.node.gateway.route.CidrLists;
import kontiki.orchestrator.api.value.Cidr;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The flags that tell the gateway which DNS names and addresses belong to the cluster. */
final class GatewayClusterNetworkFlags {
  @Option(
      names = "--cluster-domain",
      defaultValue = ClusterInternalDestinations.DEFAULT_DOMAIN,
      paramLabel = "DOMAIN",
      description =
          "The DNS domain of Services, for names in an auth-url or an ExternalName"
              + " (default: ${DEFAULT-VALUE}).")
  private String domain = "";

  @Option(
      names = "--cluster-cidr",
      defaultValue = "10.244.0.0/16,10.96.0.0/16,fd00:10:244::/56,fd00:10:96::/112",
      split = ",",
      converter = CidrConverter.class,
      paramLabel = "CIDR",
      description =
          "The pod and Service CIDRs. An auth-url or an ExternalName can reach them only by a"
              + " Service's name (default: ${DEFAULT-VALUE}).")
  private List<Cidr> cidrs = List.of();

  static final class CidrConverter implements ITypeConverter<Cidr> {
    @Override
    public Cidr convert(String text) {
      return CidrLists.parseEntry(text);
    }
  }

  /** Takes the addresses that the gateway binds. */
  ClusterInternalDestinations network(List<InetSocketAddress> listeners) {
    return new ClusterInternalDestinations(
        domain,
        new AddressGuard(
            GatewayClusterNetworkFlags::isNodeAddress,
            address -> CidrLists.anyContains(cidrs, address),
            target ->
                listeners.stream()
                    .anyMatch(listener ->
                        listener.equals(target)
                            || (listener.getAddress().isAnyLocalAddress()
                                && listener.getPort() == target.getPort()))));
  }

  private static boolean isNodeAddress(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      throw new UncheckedIOException("cannot list the addresses of this node", e);
    }
  }
}
