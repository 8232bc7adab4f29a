package kontiki.node.gateway.virtualip;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import kontiki.base.platform.AddressAnnouncer;
import kontiki.base.process.CommandRunner;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpAddresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts addresses on the interfaces of this host that are in their subnets. They are deprecated, so
 * that they are never chosen as a source. Needs CAP_NET_ADMIN and CAP_NET_RAW.
 *
 * @param port a port on which every gateway listens
 */
public record InterfaceVirtualIp(List<InetAddress> addresses, int port) implements VirtualIp {
  private static final int CONNECT_TIMEOUT_MILLIS = 500;
  private static final Logger LOG = LoggerFactory.getLogger(InterfaceVirtualIp.class);

  private record Link(String name, InetAddress address) {}

  /** Throws unless this host can have each of the addresses. */
  public void check() throws IOException {
    for (InetAddress address : addresses) {
      var _ = link(address);
    }
  }

  private static Link link(InetAddress address) throws IOException {
    Optional<Link> found = Optional.empty();
    for (NetworkInterface link : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      for (InterfaceAddress own : link.getInterfaceAddresses()) {
        Cidr subnet = Cidr.of(own.getAddress()).withPrefixLength(own.getNetworkPrefixLength());
        if (subnet.hostBits() == 0 || !subnet.contains(address) || link.isLoopback()) {
          continue;
        }
        if (own.getAddress().equals(address)) {
          throw new IOException(
              IpAddresses.text(address) + " is this host's own address: choose an unused one");
        }
        found = Optional.of(new Link(link.getName().split(":", 2)[0], own.getAddress()));
      }
    }
    return found.orElseThrow(() ->
        new IOException(
            IpAddresses.text(address)
                + " is in no subnet of this host: choose an unused address of the nodes' network"));
  }

  @Override
  public String identity() throws IOException {
    return IpAddresses.text(link(addresses.getFirst()).address());
  }

  @Override
  public void assign() throws IOException {
    for (InetAddress address : addresses) {
      String link = link(address).name();
      List<String> command = new ArrayList<>(command("replace", address, link));
      command.addAll(
          List.of("valid_lft", Long.toString(LIFETIME.toSeconds()), "preferred_lft", "0"));
      if (address instanceof Inet6Address) {
        // Duplicate address detection would fail while the previous holder still has the address.
        command.addAll(List.of("nodad", "noprefixroute"));
      }
      var _ = CommandRunner.run(command.toArray(String[]::new));
      new AddressAnnouncer(List.of()).announce(address, link);
    }
  }

  @Override
  public void remove() throws IOException {
    for (InetAddress address : addresses) {
      if (NetworkInterface.getByInetAddress(address) != null) {
        var _ =
            CommandRunner.run(
                command("delete", address, link(address).name()).toArray(String[]::new));
      }
    }
  }

  private static List<String> command(String verb, InetAddress address, String link) {
    return List.of("ip", "address", verb, Cidr.of(address).toString(), "dev", link);
  }

  @Override
  public boolean isServed() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(addresses.getFirst(), port), CONNECT_TIMEOUT_MILLIS);
      return true;
    } catch (IOException e) {
      LOG.debug("nothing accepts connections on the virtual IP cause={}", e.toString());
      return false;
    }
  }
}
