package kontiki.node.proxy.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;

/**
 * Forwards DNS queries over UDP and TCP to the name servers of a resolv.conf, which is read for
 * each query. It lets other network namespaces use a resolver that listens on loopback only.
 */
public final class ResolvConfForwarder implements AutoCloseable {
  private final DnsUdpServer udp;
  private final DnsTcpServer tcp;

  private ResolvConfForwarder(DnsUdpServer udp, DnsTcpServer tcp) {
    this.udp = udp;
    this.tcp = tcp;
  }

  /** Listens on the address until it is closed. */
  public static ResolvConfForwarder start(InetSocketAddress address, Path resolvConf)
      throws IOException {
    // RFC 6761: no name below "invalid" exists, so every real name is forwarded.
    ClusterDnsZone emptyZone =
        new ClusterDnsZone(
            new ClusterDnsZone.Config(
                DnsName.of("kontiki.invalid"), address.getAddress(), List.of()),
            List.of());
    DnsForwarders upstream =
        DnsForwarders.of(
            DnsSettings.NONE,
            DnsServerOptions.servers(resolvConf.toAbsolutePath().toString(), address.getAddress()),
            servers ->
                new UpstreamDnsResolver(servers, InstantSource.system(), new SecureRandom()));
    DnsQueryHandler handler = new DnsQueryHandler(() -> emptyZone, () -> upstream);
    DnsUdpServer udp = DnsUdpServer.start(address, handler);
    try {
      return new ResolvConfForwarder(udp, DnsTcpServer.start(address, handler));
    } catch (IOException e) {
      udp.close();
      throw e;
    }
  }

  /** Returns whether both listeners are still open. */
  public boolean isOpen() {
    return udp.isOpen() && tcp.isOpen();
  }

  @Override
  public void close() throws IOException {
    try (tcp) {
      udp.close();
    }
  }
}
