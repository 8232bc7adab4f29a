package kontiki.node.proxy.packets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;

/**
 * A test network made of network namespaces: two nodes with one pod each, connected by one segment
 * or by a router. Pods have the interfaces that the container runtime would create.
 */
final class TwoNodeNetwork extends EchoServers {
  final List<String> nodes = new ArrayList<>();
  final List<String> pods = new ArrayList<>();

  /** The nodes' IPv4 addresses. {@link NetworkLab#ipv6Of} gives the IPv6 ones, if supported. */
  final List<String> addresses;

  private final String between;

  /** Creates the network. */
  TwoNodeNetwork(boolean isRouted) throws IOException {
    String id = "kt" + ProcessHandle.current().pid() % 100_000;
    between = id + "r";
    addresses =
        isRouted ? List.of("10.201.1.2", "10.201.2.2") : List.of("10.201.1.2", "10.201.1.3");
    try {
      NetworkLab.run("ip netns add " + between);
      NetworkLab.run("ip -n " + between + " link set lo up");
      NetworkLab.run(
          "nsenter --net=/run/netns/" + between + " -- sysctl -qw net.ipv4.ip_forward=1");
      if (NetworkLab.IS_DUAL_STACK) {
        NetworkLab.run(
            "nsenter --net=/run/netns/"
                + between
                + " -- sysctl -qw net.ipv6.conf.all.forwarding=1");
      }
      NetworkLab.run("ip -n " + between + " link add br0 type bridge");
      NetworkLab.run("ip -n " + between + " link set br0 up");
      for (int number = 1; number <= 2; number++) {
        build(id, number, isRouted);
      }
    } catch (IOException failed) {
      close();
      throw failed;
    }
  }

  private void build(String id, int number, boolean isRouted) throws IOException {
    String node = id + "n" + number;
    String pod = id + "p" + number;
    String port = "e" + number;
    nodes.add(node);
    pods.add(pod);
    for (String name : List.of(node, pod)) {
      NetworkLab.run("ip netns add " + name);
      NetworkLab.run("ip -n " + name + " link set lo up");
    }
    NetworkLab.run(
        "ip link add eth0 netns " + node + " type veth peer name " + port + " netns " + between);
    if (isRouted) {
      NetworkLab.run("ip -n " + between + " addr add 10.201." + number + ".1/24 dev " + port);
    } else {
      NetworkLab.run("ip -n " + between + " link set " + port + " master br0");
    }
    NetworkLab.run("ip -n " + between + " link set " + port + " up");
    NetworkLab.run("ip -n " + node + " addr add " + addresses.get(number - 1) + "/24 dev eth0");
    NetworkLab.run("ip -n " + node + " link set eth0 up");
    NetworkLab.run(
        "ip -n " + node + " route add default via 10.201." + (isRouted ? number : 1) + ".1");
    NetworkLab.run(
        "nsenter --net=/run/netns/"
            + node
            + " -- sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0"
            + " net.ipv4.conf.default.rp_filter=0 net.ipv4.conf.eth0.rp_filter=0");
    NetworkLab.run("ip link add cni0 netns " + node + " type veth peer name eth0 netns " + pod);
    NetworkLab.run("ip -n " + node + " addr add 10.244." + number + ".1/24 dev cni0");
    NetworkLab.run("ip -n " + node + " link set cni0 up");
    NetworkLab.run("ip -n " + pod + " addr add " + podAddress(number) + "/24 dev eth0");
    NetworkLab.run("ip -n " + pod + " link set eth0 up");
    NetworkLab.run("ip -n " + pod + " route add default via 10.244." + number + ".1");
    if (NetworkLab.IS_DUAL_STACK) {
      buildIpv6(number, isRouted);
    }
  }

  private void buildIpv6(int number, boolean isRouted) throws IOException {
    String node = nodes.get(number - 1);
    String pod = pods.get(number - 1);
    String gateway = NetworkLab.ipv6Of("10.201." + (isRouted ? number : 1) + ".1");
    if (isRouted) {
      NetworkLab.addIpv6(between, "10.201." + number + ".1", 64, "e" + number);
    }
    NetworkLab.addIpv6(node, addresses.get(number - 1), 64, "eth0");
    NetworkLab.run("ip -n " + node + " route add default via " + gateway);
    NetworkLab.run(
        "nsenter --net=/run/netns/" + node + " -- sysctl -qw net.ipv6.conf.all.forwarding=1");
    NetworkLab.addIpv6(node, "10.244." + number + ".1", 64, "cni0");
    NetworkLab.addIpv6(pod, podAddress(number), 64, "eth0");
    NetworkLab.run(
        "ip -n " + pod + " route add default via " + NetworkLab.ipv6Of("10.244." + number + ".1"));
  }

  static String podAddress(int number) {
    return "10.244." + number + ".2";
  }

  /** Returns the network namespace of a node. */
  NetworkNamespaceCommandRunner node(int number) {
    return new NetworkNamespaceCommandRunner(
        List.of("nsenter", "--net=/run/netns/" + nodes.get(number - 1), "--"));
  }

  /** Returns the kernel state that the pod network has created on a node. */
  List<String> leftovers(int number) throws IOException {
    List<String> leftovers = new ArrayList<>();
    NetworkNamespaceCommandRunner node = node(number);
    node.run("ip", "-o", "link")
        .lines()
        .map(line -> "link " + line.split(" ")[1])
        .forEach(leftovers::add);
    for (List<String> command :
        List.of(
            List.of("ip", "-4", "route"),
            List.of("ip", "-6", "route", "show", "proto", PodNetwork.ROUTE_PROTOCOL),
            List.of("ip", "-4", "neigh", "show", "nud", "permanent"),
            List.of("nft", "list", "tables"))) {
      node.run(command.toArray(String[]::new)).lines().map(String::strip).forEach(leftovers::add);
    }
    return leftovers.stream().sorted().toList();
  }

  @Override
  public void close() throws IOException {
    super.close();
    for (int number = 1; number <= nodes.size(); number++) {
      // wireguard-go exits when its interface is deleted, but not when the namespace is.
      if (Files.exists(Path.of("/run/netns/" + nodes.get(number - 1)))) {
        PodNetwork.remove(node(number));
      }
    }
    List<String> all = new ArrayList<>(pods);
    all.addAll(nodes);
    all.add(between);
    for (String name : all) {
      if (Files.exists(Path.of("/run/netns/" + name))) {
        NetworkLab.run("ip netns del " + name);
      }
    }
  }
}
