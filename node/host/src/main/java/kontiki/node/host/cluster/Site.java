package kontiki.node.host.cluster;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;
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
 * @param names extra SANs for the API server's certificate
 * @param podRange the pod CIDR; comma-separated for dual-stack
 * @param serviceRange the Service CIDR, in the same IP families
 * @param domain the DNS domain of Services
 * @param endpoint the host and port of a load balancer in front of the API servers; empty for none
 * @param second this host's address in the secondary IP family; empty for single-stack
 */
public record Site(
    String node,
    String address,
    String server,
    List<String> names,
    String podRange,
    String serviceRange,
    String domain,
    String endpoint,
    String second) {

  /** The default for {@code up}: single-stack IPv4. */
  public static final Site DEVELOPMENT = development(List.of(IpFamily.IPV4));

  /**
   * The {@code kubernetes} Service has the first address of the Service CIDR, and DNS the tenth.
   */
  private static final int DNS = 10;

  public Site {
    names = List.copyOf(names);
  }

  /** Creates a single-stack spec without a control plane endpoint. */
  public Site(
      String node,
      String address,
      String server,
      List<String> names,
      String podRange,
      String serviceRange,
      String domain) {
    this(node, address, server, names, podRange, serviceRange, domain, "", "");
  }

  /** Returns the spec that {@code up} uses for these IP families. */
  static Site development(List<IpFamily> families) {
    List<String> own = families.stream().map(Addresses::machine).toList();
    return new Site(
        "",
        own.getFirst(),
        IpAddresses.withPort(own.getFirst(), Addresses.API_PORT),
        List.of(),
        families.stream().map(Addresses::clusterRange).collect(Collectors.joining(",")),
        families.stream().map(Addresses::serviceRange).collect(Collectors.joining(",")),
        Addresses.DOMAIN,
        "",
        second(own));
  }

  /** Returns whether the host itself is a node, as with {@code init} and {@code join}. */
  public boolean isMachine() {
    return !node.isEmpty();
  }

  /** Returns the cluster's IP families. Nodes communicate over the first. */
  public List<IpFamily> families() {
    return IpFamily.ofAll(serviceRange);
  }

  /** Returns this host's addresses, one for each of the cluster's IP families. */
  public List<String> addresses() {
    return second.isEmpty() ? List.of(address) : List.of(address, second);
  }

  /** Returns the second of a host's addresses; empty if there is only one. */
  public static String second(List<String> addresses) {
    return addresses.size() > 1 ? addresses.get(1) : "";
  }

  public String serverUrl() {
    return "https://" + server;
  }

  public int serverPort() {
    return Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
  }

  /** Returns the host and port of the API server for external clients and joining nodes. */
  public String published() {
    return endpoint.isEmpty() ? server : endpoint;
  }

  /** Returns the cluster IP of the {@code kubernetes} Service. */
  public String kubernetesAddress() {
    return serviceAddress(1);
  }

  /** Returns the cluster IP of the {@code kube-dns} Service. */
  public String dnsAddress() {
    return serviceAddress(DNS);
  }

  private String serviceAddress(int number) {
    String first = serviceRange.substring(0, serviceRange.indexOf('/'));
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
    return SiteRanges.problem(this).stream().toList();
  }

  JsonObject toJson() {
    JsonObject json =
        JsonObject.of(
            "node", node,
            "address", address,
            "server", server,
            "names", JsonArray.copyOf(names),
            "podRange", podRange,
            "serviceRange", serviceRange,
            "domain", domain);
    if (!endpoint.isEmpty()) {
      json.put("endpoint", endpoint);
    }
    if (!second.isEmpty()) {
      json.put("second", second);
    }
    return json;
  }

  static Site of(JsonObject json) {
    return new Site(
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
