package kontiki.node.proxy.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import kontiki.node.proxy.program.Program;
import kontiki.orchestrator.client.ApiClient;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node-local cluster DNS server. It adds the DNS Service IP to the loopback interface, so that
 * queries from the node and its pods never leave the node. It serves the zone that was applied
 * last. {@link #apply} and {@link #close} are not thread-safe.
 */
public final class ClusterDns implements AutoCloseable {

  private static final int PORT = 53;
  private static final Logger LOG = LoggerFactory.getLogger(ClusterDns.class);

  private final Zone.Place place;
  private final InetAddress address;
  private final Responder responder;
  private final List<String> ip;
  private final Supplier<List<InetSocketAddress>> upstream;
  private volatile Zone zone;
  private volatile Elsewhere elsewhere;
  private List<ServiceNames> served = List.of();
  private @Nullable UdpServer udp;
  private @Nullable TcpServer tcp;
  private @Nullable SettingsFollower settings;

  /**
   * Creates a server that starts listening at the first {@link #apply}.
   *
   * @param place the zone configuration, including the address to listen on
   * @param upstream the name servers for external names, read for each query
   * @param ip the command, such as {@code ip}
   */
  public ClusterDns(Zone.Place place, Supplier<List<InetSocketAddress>> upstream, List<String> ip) {
    this.place = place;
    this.address = place.server();
    this.zone = new Zone(place, List.of());
    this.upstream = upstream;
    this.elsewhere = elsewhere(DnsSettings.NONE);
    this.responder = new Responder(() -> zone, () -> elsewhere);
    this.ip = List.copyOf(ip);
  }

  private Elsewhere elsewhere(DnsSettings settings) {
    RandomGenerator random = new SecureRandom();
    return Elsewhere.of(
        settings, upstream, servers -> new Upstream(servers, InstantSource.system(), random));
  }

  /** Switches to these settings. Thread-safe. */
  void use(DnsSettings settings) {
    if (!settings.equals(elsewhere.settings())) {
      elsewhere = elsewhere(settings);
      LOG.info(
          "DNS settings updated: stubDomains={} upstream={} rewrites={}",
          settings.stubDomains().size(),
          settings.upstream().size(),
          settings.rewrites().size());
    }
  }

  /** Watches the kube-dns ConfigMap until {@link #close}. */
  public void follow(ApiClient api) {
    settings = SettingsFollower.start(api, this::use);
  }

  /** Serves these Services, and makes sure that the address and both listeners are up. */
  public void apply(List<ServiceNames> services) throws IOException {
    if (!services.equals(served)) {
      zone = new Zone(place, services);
      served = List.copyOf(services);
    }
    if (NetworkInterface.getByInetAddress(address) == null) {
      ip("add");
    }
    InetSocketAddress here = new InetSocketAddress(address, PORT);
    if (udp == null || !udp.isOpen()) {
      udp = UdpServer.start(here, responder);
      LOG.info("serving DNS: address={}", address.getHostAddress());
    }
    if (tcp == null || !tcp.isOpen()) {
      tcp = TcpServer.start(here, responder);
    }
  }

  /** Removes the loopback address that an earlier run may have left. */
  public void remove() throws IOException {
    if (NetworkInterface.getByInetAddress(address) != null) {
      ip("del");
    }
  }

  private void ip(String verb) throws IOException {
    List<String> command = new ArrayList<>(ip);
    command.addAll(
        List.of(
            "addr",
            verb,
            address.getHostAddress() + "/" + 8 * address.getAddress().length,
            "dev",
            "lo"));
    Program.run(command.toArray(String[]::new));
  }

  @Override
  public void close() throws IOException {
    if (settings != null) {
      settings.close();
    }
    if (udp != null) {
      udp.close();
    }
    if (tcp != null) {
      tcp.close();
    }
  }
}
