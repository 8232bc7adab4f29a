package kontiki.node.proxy.rules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.base.process.CommandRunner;
import kontiki.base.process.Distribution;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.objects.network.IpAddressParser;

/**
 * Manages the IPVS virtual servers on loopback, and leaves those at other addresses alone.
 * Connections to a removed endpoint are drained. Not thread-safe.
 */
public final class IpvsVirtualServers {
  private static final Path PROC_FILE = Path.of("/proc/net/ip_vs");
  private static final String LOOPBACK_PREFIX = "127.";

  /**
   * Enables conntrack for IPVS connections, so that replies get the Service's address. A client
   * that reconnects gets another endpoint if its previous one is gone.
   */
  private static final String SYSCTL_SCRIPT =
      "cd /proc/sys/net/ipv4/vs && echo 1 >conntrack && echo 1 >expire_nodest_conn"
          + " && echo 1 >expire_quiescent_template";

  /**
   * A virtual server.
   *
   * @param affinitySeconds the session affinity timeout; 0 disables affinity
   * @param endpoints address:port
   */
  record Server(IpvsScheduler scheduler, int affinitySeconds, List<String> endpoints) {
    Server {
      endpoints = List.copyOf(endpoints);
    }

    private String options() {
      return scheduler.options() + (affinitySeconds > 0 ? " -p " + affinitySeconds : "");
    }
  }

  /** An endpoint in the kernel. With weight 0 it gets no new connections. */
  private record RealServer(boolean hasWeight, boolean hasConnections) {}

  /** A virtual server in the kernel. */
  private record ListedServer(String options, SortedMap<String, RealServer> endpoints) {}

  private final NetworkNamespaceCommandRunner node;
  private SortedMap<String, Server> desired = new TreeMap<>();
  private boolean isReady;

  public IpvsVirtualServers(NetworkNamespaceCommandRunner node) {
    this.node = node;
  }

  /** Returns what this host lacks for IPVS and how to fix it, or empty if IPVS is available. */
  public static Optional<String> missingRequirement() {
    try {
      if (!Files.exists(PROC_FILE)) {
        CommandRunner.tryRun("", List.of("sh", "-c", "modprobe ip_vs"));
      }
      if (!Files.exists(PROC_FILE)) {
        return Optional.of("the kernel of this host has no IPVS: use a kernel that supports it");
      }
      return CommandRunner.tryRun("", List.of("sh", "-c", "command -v ipvsadm")).isSuccess()
          ? Optional.empty()
          : Optional.of("ipvsadm is missing: " + Distribution.local().installAdvice("ipvsadm"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Configures exactly these servers, keyed by protocol and address in ipvsadm syntax. */
  void apply(SortedMap<String, Server> servers) throws IOException {
    if (!isReady) {
      node.run("ipvsadm", "-Ln"); // That call loads the kernel module if necessary.
      node.run("sh", "-c", SYSCTL_SCRIPT);
      isReady = true;
    }
    desired = servers;
    verify();
  }

  /** Restores entries that were removed externally, and deletes drained endpoints. */
  void verify() throws IOException {
    String commands = commands(node.run("ipvsadm", "-Ln"), desired);
    if (!commands.isEmpty()) {
      node.runWithInput(commands, "ipvsadm", "--restore");
    }
  }

  /** Removes all virtual servers without draining. */
  public void remove() throws IOException {
    desired = new TreeMap<>();
    if (Files.exists(PROC_FILE) && node.tryRun("sh", "-c", "command -v ipvsadm").isSuccess()) {
      StringBuilder commands = new StringBuilder();
      parseListing(node.run("ipvsadm", "-Ln"))
          .keySet()
          .forEach(server -> add(commands, "-D", server));
      node.runWithInput(commands.toString(), "ipvsadm", "--restore");
    }
  }

  /** Returns the {@code ipvsadm --restore} commands from a listing to the desired servers. */
  static String commands(String listing, SortedMap<String, Server> desired) {
    StringBuilder commands = new StringBuilder();
    SortedMap<String, ListedServer> current = parseListing(listing);
    desired.forEach((address, server) -> {
      ListedServer before = current.get(address);
      if (before == null || !before.options().equals(server.options())) {
        add(commands, before == null ? "-A" : "-E", address + server.options());
      }
      for (String endpoint : server.endpoints()) {
        RealServer realServer = before == null ? null : before.endpoints().get(endpoint);
        if (realServer == null || !realServer.hasWeight()) {
          add(commands, realServer == null ? "-a" : "-e", address + " -r " + endpoint + " -m -w 1");
        }
      }
    });
    current.forEach((address, server) -> {
      Server next = desired.get(address);
      Set<String> kept = next == null ? Set.of() : new HashSet<>(next.endpoints());
      boolean anyDraining = false;
      for (Map.Entry<String, RealServer> one : server.endpoints().entrySet()) {
        if (!kept.contains(one.getKey())) {
          // UDP flows never close, so only TCP endpoints are drained.
          boolean isDraining = one.getValue().hasConnections() && address.startsWith("-t");
          if (!isDraining) {
            add(commands, "-d", address + " -r " + one.getKey());
          } else if (one.getValue().hasWeight()) {
            add(commands, "-e", address + " -r " + one.getKey() + " -m -w 0");
          }
          anyDraining |= isDraining;
        }
      }
      if (next == null && !anyDraining) {
        add(commands, "-D", address);
      }
    });
    return commands.toString();
  }

  private static void add(StringBuilder commands, String verb, String rest) {
    commands.append(verb).append(' ').append(rest).append('\n');
  }

  /** Parses the loopback servers from the output of {@code ipvsadm -Ln}. */
  private static SortedMap<String, ListedServer> parseListing(String listing) {
    SortedMap<String, ListedServer> servers = new TreeMap<>();
    ListedServer server = null;
    for (String line : listing.lines().toList()) {
      List<String> words = List.of(line.strip().split("\\s+"));
      if (words.getFirst().equals("->")) {
        if (server != null) {
          boolean hasConnections = !words.get(4).equals("0") || !words.get(5).equals("0");
          server
              .endpoints()
              .put(
                  canonical(words.get(1)),
                  new RealServer(!words.get(3).equals("0"), hasConnections));
        }
      } else {
        server = null;
        if (words.size() > 2 && isOnLoopback(words.get(1))) {
          server = new ListedServer(listedOptions(words), new TreeMap<>());
          servers.put(
              (words.getFirst().equals("UDP") ? "-u " : "-t ") + canonical(words.get(1)), server);
        }
      }
    }
    return servers;
  }

  /** Converts a line such as {@code TCP 127.96.0.1:443 sh (sh-fallback) persistent 60}. */
  private static String listedOptions(List<String> words) {
    boolean hasFlags = words.size() > 3 && words.get(3).startsWith("(");
    int affinity = words.indexOf("persistent") + 1;
    return " -s "
        + words.get(2)
        + (hasFlags ? " -b " + words.get(3).replaceAll("[()]", "") : "")
        + (affinity > 0 ? " -p " + words.get(affinity) : "");
  }

  private static boolean isOnLoopback(String server) {
    return server.startsWith("[")
        ? IpAddressParser.RELAY_CIDR.contains(server.substring(1, server.indexOf(']')))
        : server.startsWith(LOOPBACK_PREFIX);
  }

  /** ipvsadm prints some IPv6 addresses in another form, such as ::1.2.3.4 for ::102:304. */
  private static String canonical(String addressAndPort) {
    int bracket = addressAndPort.indexOf(']');
    return bracket < 0
        ? addressAndPort
        : "["
            + IpAddresses.canonical(addressAndPort.substring(1, bracket))
            + addressAndPort.substring(bracket);
  }
}
