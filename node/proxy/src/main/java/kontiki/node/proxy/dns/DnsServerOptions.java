package kontiki.node.proxy.dns;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.base.net.ResolvConf;
import kontiki.orchestrator.objects.network.IpAddressParser;
import picocli.CommandLine.Option;

/** The picocli mixin for the node's DNS server. */
public final class DnsServerOptions {

  private static final int PORT = 53;

  @Option(
      names = "--cluster-dns",
      defaultValue = "",
      paramLabel = "ADDRESS",
      description = "Address on which to serve cluster DNS (default: none, disabled).")
  private String address = "";

  @Option(
      names = "--cluster-domain",
      defaultValue = "cluster.local",
      paramLabel = "NAME",
      description = "The DNS domain of the cluster (default: ${DEFAULT-VALUE}).")
  private String domain = "";

  @Option(
      names = "--upstream-dns",
      defaultValue = "/etc/resolv.conf",
      paramLabel = "FILE|ADDRESS[,ADDRESS]",
      description =
          "Name servers for external names; empty refuses them (default: ${DEFAULT-VALUE}).")
  private String upstream = "";

  /** Called by picocli. */
  public DnsServerOptions() {}

  /** Returns the DNS address, or an empty string if DNS is disabled. */
  public String address() {
    return address;
  }

  /**
   * Creates the DNS server, if it is enabled.
   *
   * @param ranges the cluster's CIDRs, such as {@code 10.96.0.0/16}
   * @param ip the command, such as {@code ip}
   * @throws IllegalArgumentException if a flag is invalid
   */
  public Optional<ClusterDnsServer> server(List<String> ranges, List<String> ip) {
    if (address.isEmpty()) {
      return Optional.empty();
    }
    ClusterDnsZone.Config zoneConfig =
        new ClusterDnsZone.Config(
            DnsName.of(domain),
            InetAddress.ofLiteral(address),
            ranges.stream().map(IpAddressParser::requireCidr).toList());
    return Optional.of(
        new ClusterDnsServer(zoneConfig, servers(upstream, zoneConfig.server()), ip));
  }

  /** A file is read again for each query, because the host's network can change. */
  static Supplier<List<InetSocketAddress>> servers(String text, InetAddress localAddress) {
    if (text.startsWith("/")) {
      return () -> usable(nameservers(Path.of(text)), localAddress);
    }
    List<InetSocketAddress> fixed =
        usable(
            Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .map(InetAddress::ofLiteral),
            localAddress);
    return () -> fixed;
  }

  private static Stream<InetAddress> nameservers(Path file) {
    try {
      return ResolvConf.read(file).addresses().stream();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  /** Excludes this server's own address, which would cause a forwarding loop. */
  private static List<InetSocketAddress> usable(
      Stream<InetAddress> addresses, InetAddress localAddress) {
    return addresses
        .filter(one -> !one.equals(localAddress))
        .limit(ResolvConf.MAX_SERVERS)
        .map(one -> new InetSocketAddress(one, PORT))
        .toList();
  }
}
