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
public final class DnsForwarder implements AutoCloseable {
  private final UdpServer udp;
  private final TcpServer tcp;

  private DnsForwarder(UdpServer udp, TcpServer tcp) {
    this.udp = udp;
    this.tcp = tcp;
  }

  /** Listens on the address until it is closed. */
  public static DnsForwarder start(InetSocketAddress address, Path resolvConf) throws IOException {
    // RFC 6761: no name below "invalid" exists, so every real name is forwarded.
    Zone none =
        new Zone(
            new Zone.Place(DnsName.of("kontiki.invalid"), address.getAddress(), List.of()),
            List.of());
    Elsewhere upstream =
        Elsewhere.of(
            DnsSettings.NONE,
            DnsFlags.servers(resolvConf.toAbsolutePath().toString(), address.getAddress()),
            servers -> new Upstream(servers, InstantSource.system(), new SecureRandom()));
    Responder responder = new Responder(() -> none, () -> upstream);
    UdpServer udp = UdpServer.start(address, responder);
    try {
      return new DnsForwarder(udp, TcpServer.start(address, responder));
    } catch (IOException refused) {
      udp.close();
      throw refused;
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
