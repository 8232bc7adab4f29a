package kontiki.node.proxy.dns;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import kontiki.base.process.CommandRunner;

/** A complete DNS server on a loopback port, with a real client for it. */
record LoopbackDnsServer(DnsUdpServer udp, DnsTcpServer tcp) implements AutoCloseable {

  static LoopbackDnsServer start(ClusterDnsZone zone, UpstreamDnsResolver upstream)
      throws IOException {
    return start(zone, new DnsForwarders(DnsSettings.NONE, upstream, Map.of()));
  }

  static LoopbackDnsServer start(ClusterDnsZone zone, DnsForwarders elsewhere) throws IOException {
    DnsQueryHandler responder = new DnsQueryHandler(() -> zone, () -> elsewhere);
    while (true) {
      DnsTcpServer tcp =
          DnsTcpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), responder);
      try {
        return new LoopbackDnsServer(DnsUdpServer.start(tcp.address(), responder), tcp);
      } catch (BindException taken) {
        tcp.close();
      }
    }
  }

  static UpstreamDnsResolver upstream(InstantSource clock, InetSocketAddress... servers) {
    return new UpstreamDnsResolver(() -> List.of(servers), clock, new Random(1));
  }

  InetSocketAddress address() throws IOException {
    return udp.address();
  }

  static void assumeDigIsInstalled() {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/dig")), "BIND's dig is not installed");
  }

  /** Returns the output of {@code dig} for these arguments. */
  String dig(String arguments) throws IOException {
    assumeDigIsInstalled();
    String command = "dig -r @127.0.0.1 -p " + address().getPort() + " +time=20 +tries=1 ";
    return CommandRunner.run((command + arguments).split(" "));
  }

  @Override
  public void close() throws IOException {
    udp.close();
    tcp.close();
  }
}
