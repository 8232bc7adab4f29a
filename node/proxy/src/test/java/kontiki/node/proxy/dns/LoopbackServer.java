package kontiki.node.proxy.dns;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import kontiki.node.proxy.program.Program;

/** A complete DNS server on a loopback port, with a real client for it. */
record LoopbackServer(UdpServer udp, TcpServer tcp) implements AutoCloseable {

  static LoopbackServer start(Zone zone, Upstream upstream) throws IOException {
    return start(zone, new Elsewhere(DnsSettings.NONE, upstream, Map.of()));
  }

  static LoopbackServer start(Zone zone, Elsewhere elsewhere) throws IOException {
    Responder responder = new Responder(() -> zone, () -> elsewhere);
    while (true) {
      TcpServer tcp =
          TcpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), responder);
      try {
        return new LoopbackServer(UdpServer.start(tcp.address(), responder), tcp);
      } catch (BindException taken) {
        tcp.close();
      }
    }
  }

  static Upstream upstream(InstantSource clock, InetSocketAddress... servers) {
    return new Upstream(() -> List.of(servers), clock, new Random(1));
  }

  InetSocketAddress address() throws IOException {
    return udp.address();
  }

  /** Returns the output of {@code dig} for these arguments. */
  String dig(String arguments) throws IOException {
    String command = "dig -r @127.0.0.1 -p " + address().getPort() + " +time=20 +tries=1 ";
    return Program.run((command + arguments).split(" "));
  }

  @Override
  public void close() throws IOException {
    udp.close();
    tcp.close();
  }
}
