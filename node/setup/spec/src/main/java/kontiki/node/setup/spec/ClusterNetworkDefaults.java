package kontiki.node.setup.spec;

/** The default CIDRs and ports. {@link ClusterSlot} has those that differ between clusters. */
public final class ClusterNetworkDefaults {

  public static final String POD_CIDR = "10.244.0.0/16";
  public static final String SERVICE_CIDR = "10.96.0.0/16";
  public static final String DNS = "10.96.0.10";

  public static final String DOMAIN = "cluster.local";

  public static final int API_PORT = 6443;
  public static final int KUBELET_PORT = 10250;

  /** The proxy's health port, the same as kube-proxy's. */
  public static final int PROXY_PORT = 10256;

  /** The port on which the host serves the nodes' DNS queries; port 53 is redirected to it. */
  public static final int DNS_FORWARDER_PORT = 10053;

  public static final int GATEWAY_PORT = 10254;

  /** The ports on which a gateway accepts clients. */
  public static final int HTTP_PORT = 80;

  public static final int HTTPS_PORT = 443;

  public static final int CONTROLLERS_PORT = 10257;
  public static final int SCHEDULER_PORT = 10259;

  public static final String BRIDGE = "kbr0";

  /** Limited by the addresses from 10.200.0.11 up, and by the resources of a small host. */
  public static final int MAX_NODES = 50;

  private static final int FIRST_ETCD_PORT = 2379;

  private ClusterNetworkDefaults() {}

  public static String memberName(int number) {
    return "m" + number;
  }

  public static int clientPort(int member) {
    return FIRST_ETCD_PORT + 2 * (member - 1);
  }

  public static int peerPort(int member) {
    return clientPort(member) + 1;
  }
}
