package kontiki.node.host.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.Site;
import kontiki.node.proxy.ProxyCommand;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.program.Program;
import kontiki.node.proxy.program.Surroundings;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The network of a machine that is a node itself: its own, with the settings and the route that
 * pods and services need. What was set otherwise before is kept, and set again at the end.
 */
final class MachineNetwork {

  /**
   * The settings as they were. In memory, as they are themselves: without this file the machine has
   * restarted, or never was a node.
   */
  private static final Path BEFORE = Layout.POINTER.resolveSibling("sysctl.before");

  private static final Path LINKS = Path.of("/sys/class/net");
  private static final Path SETTINGS = Path.of("/proc/sys");

  private MachineNetwork() {}

  /** Whether the machine was prepared since it started. */
  static boolean isPrepared() {
    return Files.exists(BEFORE);
  }

  /** Prepares it; also again, in part or in whole. */
  static void build(Site site) throws IOException {
    List<String> settings = new ArrayList<>();
    for (String address : site.addresses()) {
      IpFamily family = IpFamily.of(address);
      if (family == IpFamily.IPV6) {
        settings.addAll(listening());
      }
      settings.addAll(NodeSettings.of(family, link(address)));
    }
    if (!isPrepared()) {
      Files.createDirectories(Objects.requireNonNull(BEFORE.getParent()));
      List<String> ask = new ArrayList<>(List.of("sysctl"));
      settings.forEach(setting -> ask.add(setting.substring(0, setting.indexOf('='))));
      ClusterSpec.writeWhole(BEFORE, Program.run(ask.toArray(String[]::new)));
    }
    List<String> set = new ArrayList<>(List.of("sysctl", "-qw"));
    set.addAll(settings);
    Program.run(set.toArray(String[]::new));
    for (String range : site.serviceRange().split(",")) {
      String own = IpFamily.of(range).among(site.addresses()).getFirst();
      // Where no route leads out of the machine, a connection of its own to a service would fail.
      Program.run(
          "ip",
          "route",
          "replace",
          range,
          "dev",
          link(own),
          "src",
          own,
          "proto",
          PodNetwork.ROUTE_PROTOCOL);
    }
  }

  /**
   * A machine that forwards packets of IPv6 does not listen to routers any more, and loses the
   * routes that it has from them, unless it is told to listen all the same.
   */
  private static List<String> listening() throws IOException {
    try (Stream<Path> links = Files.list(LINKS)) {
      List<String> settings = new ArrayList<>();
      for (Path link : links.toList()) {
        String setting = "net/ipv6/conf/" + link.getFileName() + "/accept_ra";
        Path file = SETTINGS.resolve(setting);
        if (Files.exists(file) && Files.readAllLines(file).getFirst().strip().equals("1")) {
          settings.add(setting + "=2");
        }
      }
      return settings;
    }
  }

  /** The interface that has an address. */
  private static String link(String address) throws IOException {
    return MachineAddress.link(address)
        .orElseThrow(() ->
            new IOException(
                "no interface of this machine has the address "
                    + address
                    + " any more: give it back, or begin anew with 'kontiki reset'"));
  }

  /** Takes away rules, routes, the bridge of the pods and the address of DNS. */
  static void remove(ClusterSpec spec) throws IOException {
    ProxyCommand.removeRules();
    Detour.remove();
    ConnectionHold.remove();
    PodNetwork.remove(Surroundings.HERE);
    HostPorts.remove();
    String dns = spec.site().dnsAddress();
    if (!Program.run("ip", "-o", "addr", "show", "to", dns).isBlank()) {
      Program.run("ip", "addr", "del", dns + "/" + IpFamily.of(dns).bits(), "dev", "lo");
    }
    if (isPrepared()) {
      Program.run("sysctl", "-q", "-p", BEFORE.toString());
      Files.delete(BEFORE);
    }
  }
}
