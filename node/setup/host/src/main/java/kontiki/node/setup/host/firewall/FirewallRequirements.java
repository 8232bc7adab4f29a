package kontiki.node.setup.host.firewall;

import java.util.ArrayList;
import java.util.List;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.value.IpFamily;

/** The traffic that a host's firewall must accept for a cluster. Pure. */
final class FirewallRequirements {
  /**
   * A port.
   *
   * @param protocol tcp or udp
   */
  record Port(String protocol, int number) {
    @Override
    public String toString() {
      return number + "/" + protocol;
    }
  }

  private static final int DNS = 53;
  private static final int VXLAN = 8472;
  private static final int WIREGUARD = 51820;

  private FirewallRequirements() {}

  /** Returns the interface by which the nodes of {@code up}, or a node's pods, reach the host. */
  static String link(ClusterSpec spec) {
    return spec.network().isHostNode() ? PodNetwork.BRIDGE : spec.slot().hostLink();
  }

  static String podCidr(ClusterSpec spec, IpFamily family) {
    return family.among(List.of(spec.network().podCidr().split(","))).getFirst();
  }

  /** Returns the ports that must be open on {@link #link}. */
  static List<Port> internalPorts(ClusterSpec spec) {
    boolean isHostNode = spec.network().isHostNode();
    List<Port> ports = new ArrayList<>(List.of(new Port("udp", DNS), new Port("tcp", DNS)));
    if (!isHostNode) {
      ports.add(new Port("udp", ClusterNetworkDefaults.DNS_FORWARDER_PORT));
      ports.add(new Port("tcp", ClusterNetworkDefaults.DNS_FORWARDER_PORT));
    }
    if (spec.hasControlPlane()) {
      ports.add(new Port("tcp", spec.network().serverPort()));
    }
    if (isHostNode) {
      ports.add(new Port("tcp", ClusterNetworkDefaults.KUBELET_PORT));
    }
    return ports;
  }

  /** Returns the ports that must be open to the cluster's other hosts. */
  static List<Port> externalPorts(ClusterSpec spec) {
    List<Port> ports = new ArrayList<>();
    if (spec.hasControlPlane()) {
      ports.add(new Port("tcp", spec.network().serverPort()));
      ports.add(new Port("tcp", ClusterNetworkDefaults.clientPort(1)));
      ports.add(new Port("tcp", ClusterNetworkDefaults.peerPort(1)));
    }
    ports.add(new Port("tcp", ClusterNetworkDefaults.KUBELET_PORT));
    ports.add(new Port("tcp", ClusterNetworkDefaults.PROXY_PORT));
    ports.add(new Port("udp", VXLAN));
    ports.add(new Port("udp", WIREGUARD));
    return ports;
  }
}
