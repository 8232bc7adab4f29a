package kontiki.node.setup.spec;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * The addresses and CIDRs of a cluster as seen from this host. A cluster started by {@code up} has
 * its nodes in network namespaces; otherwise the host itself is a node of a multi-node cluster.
 *
 * @param node this host's node name; empty for a cluster started by {@code up}
 * @param address the address at which other nodes reach this host
 * @param server the host and port at which nodes reach the API server
 * @param extraSans extra SANs for the API server's certificate
 * @param podCidr the pod CIDR; comma-separated for dual-stack
 * @param serviceCidr the Service CIDR, in the same IP families
 * @param domain the DNS domain of Services
 * @param endpoint the host and port of a load balancer in front of the API servers; empty for none
 * @param secondaryAddress this host's address in the secondary IP family; empty for single-stack
 * @param slot the names and ports that the cluster takes on this host
 */
public record NetworkSpec(
    String node,
    String address,
    String server,
    List<String> extraSans,
    String podCidr,
    String serviceCidr,
    String domain,
    String endpoint,
    String secondaryAddress,
    ClusterSlot slot) {

  /** The default for {@code up}: single-stack IPv4. */
  public static final NetworkSpec DEVELOPMENT =
      development(ClusterSlot.DEFAULT, List.of(IpFamily.IPV4));

  /** The {@code kubernetes} Service has the Service CIDR's first address, and DNS the tenth. */
  private static final int DNS_OFFSET = 10;

  public NetworkSpec {
    extraSans = List.copyOf(extraSans);
  }

  /** Creates the spec of a host that is itself a node. */
  public NetworkSpec(
      String node,
      String address,
      String server,
      List<String> extraSans,
      String podCidr,
      String serviceCidr,
      String domain,
      String endpoint,
      String secondaryAddress) {
    this(
        node,
        address,
        server,
        extraSans,
        podCidr,
        serviceCidr,
        domain,
        endpoint,
        secondaryAddress,
        ClusterSlot.DEFAULT);
  }

  /** Creates a single-stack spec without a control plane endpoint. */
  public NetworkSpec(
      String node,
      String address,
      String server,
      List<String> extraSans,
      String podCidr,
      String serviceCidr,
      String domain) {
    this(node, address, server, extraSans, podCidr, serviceCidr, domain, "", "");
  }

  /** Returns the spec that {@code up} uses for these IP families. */
  static NetworkSpec development(ClusterSlot slot, List<IpFamily> families) {
    List<String> hostAddresses = families.stream().map(slot::hostIp).toList();
    return new NetworkSpec(
        "",
        hostAddresses.getFirst(),
        IpAddresses.withPort(hostAddresses.getFirst(), slot.apiServerPort()),
        List.of(),
        families.stream().map(slot::podCidr).collect(Collectors.joining(",")),
        families.stream().map(slot::serviceCidr).collect(Collectors.joining(",")),
        ClusterNetworkDefaults.DOMAIN,
        "",
        secondaryAddress(hostAddresses),
        slot);
  }

  /** Returns a copy that also has these SANs. */
  public NetworkSpec withMoreSans(List<String> more) {
    List<String> sans = Stream.concat(extraSans.stream(), more.stream()).distinct().toList();
    return new NetworkSpec(
        node,
        address,
        server,
        sans,
        podCidr,
        serviceCidr,
        domain,
        endpoint,
        secondaryAddress,
        slot);
  }

  /** Returns the spec that {@code up} uses for the same IP families in another slot. */
  public NetworkSpec inSlot(ClusterSlot other) {
    return development(other, families());
  }

  /** Returns whether the host itself is a node, as with {@code init} and {@code join}. */
  public boolean isHostNode() {
    return !node.isEmpty();
  }

  /** Returns the cluster's IP families. Nodes communicate over the first. */
  public List<IpFamily> families() {
    return IpFamily.ofAll(serviceCidr);
  }

  /** Returns this host's addresses, one for each of the cluster's IP families. */
  public List<String> addresses() {
    return secondaryAddress.isEmpty() ? List.of(address) : List.of(address, secondaryAddress);
  }

  /** Returns the second of a host's addresses; empty if there is only one. */
  public static String secondaryAddress(List<String> addresses) {
    return addresses.size() > 1 ? addresses.get(1) : "";
  }

  public String serverUrl() {
    return "https://" + server;
  }

  public int serverPort() {
    return Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
  }

  /** Returns the host and port of the API server for external clients and joining nodes. */
  public String publicEndpoint() {
    return endpoint.isEmpty() ? server : endpoint;
  }

  /** Returns the cluster IP of the {@code kubernetes} Service. */
  public String kubernetesAddress() {
    return serviceAddress(1);
  }

  /** Returns the cluster IP of the {@code kube-dns} Service. */
  public String dnsAddress() {
    return serviceAddress(DNS_OFFSET);
  }

  private String serviceAddress(int number) {
    String first = serviceCidr.substring(0, serviceCidr.indexOf('/'));
    return IpAddresses.text(
        IpAddresses.number(first).add(BigInteger.valueOf(number)), IpFamily.of(first));
  }

  /** Validates the node name and the CIDRs; returns an empty list if they are valid. */
  public List<String> problems() {
    // Certificate files are named after the node, so its name must not collide with other files.
    if (!node.matches("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?")
        || List.of("apiserver", "ca", "health").contains(node)
        || node.endsWith("-client")) {
      return List.of(
          "'" + node + "' is not a valid node name: choose another one with --node-name");
    }
    return ClusterCidrConflictCheck.problem(this).stream().toList();
  }

  JsonObject toJson() {
    JsonObject json =
        JsonObject.of(
            "node", node,
            "address", address,
            "server", server,
            "names", JsonArray.copyOf(extraSans),
            "podRange", podCidr,
            "serviceRange", serviceCidr,
            "domain", domain);
    json.putUnlessEmpty("endpoint", endpoint);
    json.putUnlessEmpty("second", secondaryAddress);
    return json;
  }

  static NetworkSpec of(JsonObject json) {
    return new NetworkSpec(
        ClusterSpec.required(json, "node"),
        ClusterSpec.required(json, "address"),
        ClusterSpec.required(json, "server"),
        json.strings("names"),
        ClusterSpec.required(json, "podRange"),
        ClusterSpec.required(json, "serviceRange"),
        ClusterSpec.required(json, "domain"),
        json.string("endpoint", ""),
        json.string("second", ""));
  }
}
