package kontiki.node.proxy.packets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.program.Surroundings;

/**
 * A test network made of network namespaces: two nodes with one pod each, connected by one segment
 * or by a router. Pods have the interfaces that the container runtime would create.
 */
final class TwoNodes extends Talk {
  final List<String> nodes = new ArrayList<>();
  final List<String> pods = new ArrayList<>();

  /** The nodes' IPv4 addresses. {@link Lab#second} gives the IPv6 ones, if supported. */
  final List<String> addresses;

  private final String between;

  /** Creates the network. */
  TwoNodes(boolean isRouted) throws IOException {
    String id = "kt" + ProcessHandle.current().pid() % 100_000;
    between = id + "r";
    addresses =
        isRouted ? List.of("10.201.1.2", "10.201.2.2") : List.of("10.201.1.2", "10.201.1.3");
    try {
      Lab.run("ip netns add " + between);
      Lab.run("ip -n " + between + " link set lo up");
      Lab.run("nsenter --net=/run/netns/" + between + " -- sysctl -qw net.ipv4.ip_forward=1");
      if (Lab.IS_DUAL) {
        Lab.run(
            "nsenter --net=/run/netns/"
                + between
                + " -- sysctl -qw net.ipv6.conf.all.forwarding=1");
      }
      Lab.run("ip -n " + between + " link add br0 type bridge");
      Lab.run("ip -n " + between + " link set br0 up");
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
      Lab.run("ip netns add " + name);
      Lab.run("ip -n " + name + " link set lo up");
    }
    Lab.run(
        "ip link add eth0 netns " + node + " type veth peer name " + port + " netns " + between);
    if (isRouted) {
      Lab.run("ip -n " + between + " addr add 10.201." + number + ".1/24 dev " + port);
    } else {
      Lab.run("ip -n " + between + " link set " + port + " master br0");
    }
    Lab.run("ip -n " + between + " link set " + port + " up");
    Lab.run("ip -n " + node + " addr add " + addresses.get(number - 1) + "/24 dev eth0");
    Lab.run("ip -n " + node + " link set eth0 up");
    Lab.run("ip -n " + node + " route add default via 10.201." + (isRouted ? number : 1) + ".1");
    Lab.run(
        "nsenter --net=/run/netns/"
            + node
            + " -- sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0"
            + " net.ipv4.conf.default.rp_filter=0 net.ipv4.conf.eth0.rp_filter=0");
    Lab.run("ip link add cni0 netns " + node + " type veth peer name eth0 netns " + pod);
    Lab.run("ip -n " + node + " addr add 10.244." + number + ".1/24 dev cni0");
    Lab.run("ip -n " + node + " link set cni0 up");
    Lab.run("ip -n " + pod + " addr add " + podAddress(number) + "/24 dev eth0");
    Lab.run("ip -n " + pod + " link set eth0 up");
    Lab.run("ip -n " + pod + " route add default via 10.244." + number + ".1");
    if (Lab.IS_DUAL) {
      buildSecond(number, isRouted);
    }
  }

  private void buildSecond(int number, boolean isRouted) throws IOException {
    String node = nodes.get(number - 1);
    String pod = pods.get(number - 1);
    String gateway = Lab.second("10.201." + (isRouted ? number : 1) + ".1");
    if (isRouted) {
      Lab.addSecond(between, "10.201." + number + ".1", 64, "e" + number);
    }
    Lab.addSecond(node, addresses.get(number - 1), 64, "eth0");
    Lab.run("ip -n " + node + " route add default via " + gateway);
    Lab.run("nsenter --net=/run/netns/" + node + " -- sysctl -qw net.ipv6.conf.all.forwarding=1");
    Lab.addSecond(node, "10.244." + number + ".1", 64, "cni0");
    Lab.addSecond(pod, podAddress(number), 64, "eth0");
    Lab.run("ip -n " + pod + " route add default via " + Lab.second("10.244." + number + ".1"));
  }

  static String podAddress(int number) {
    return "10.244." + number + ".2";
  }

  /** Returns the network namespace of a node. */
  Surroundings node(int number) {
    return new Surroundings(List.of("nsenter", "--net=/run/netns/" + nodes.get(number - 1), "--"));
  }

  /** Returns the kernel state that the pod network has created on a node. */
  List<String> traces(int number) throws IOException {
    List<String> traces = new ArrayList<>();
    Surroundings node = node(number);
    node.run("ip", "-o", "link")
        .lines()
        .map(line -> "link " + line.split(" ")[1])
        .forEach(traces::add);
    for (List<String> command :
        List.of(
            List.of("ip", "-4", "route"),
            List.of("ip", "-6", "route", "show", "proto", PodNetwork.ROUTE_PROTOCOL),
            List.of("ip", "-4", "neigh", "show", "nud", "permanent"),
            List.of("nft", "list", "tables"))) {
      node.run(command.toArray(String[]::new)).lines().map(String::strip).forEach(traces::add);
    }
    return traces.stream().sorted().toList();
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
        Lab.run("ip netns del " + name);
      }
    }
  }
}
