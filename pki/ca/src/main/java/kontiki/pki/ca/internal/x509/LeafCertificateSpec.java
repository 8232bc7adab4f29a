package kontiki.pki.ca.internal.x509;

import java.security.KeyPair;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.PkiLayout;

/**
 * Specifies one leaf certificate of a set: its file name, subject, usage and SANs.
 *
 * @param name the file name in the set's directory, without extension
 * @param commonName the user name of a client certificate
 * @param groups the groups, encoded as organizations
 * @param use the extended key usage
 * @param sans DNS names and IP addresses; empty for a client-only certificate
 */
public record LeafCertificateSpec(
    CertificateSet set,
    String name,
    String commonName,
    List<String> groups,
    Use use,
    List<String> sans) {
  private static final List<String> NODE_GROUPS = List.of("system:nodes");

  public LeafCertificateSpec {
    groups = List.copyOf(groups);
    sans = List.copyOf(sans);
  }

  /** The extended key usages. A certificate gets only those that it needs. */
  public enum Use {
    SERVER(true, false, "server"),
    CLIENT(false, true, "client"),
    PEER(true, true, "server and client");

    public final boolean server;
    public final boolean client;
    private final String text;

    Use(boolean server, boolean client, String text) {
      this.server = server;
      this.client = client;
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  /** Generates a key pair for the certificate with this name. */
  public static KeyPair newKeys(CertificateSet set, String name) {
    return isUserCertificate(set, name)
        ? CertificateAuthority.newRsaKeys()
        : CertificateAuthority.newKeys();
  }

  /**
   * Returns whether users load this certificate into their own tools. Some tools, such as the
   * fabric8 client, read only RSA keys unless an extra library is installed. Generating an RSA key
   * takes seconds on a busy host.
   */
  public static boolean isUserCertificate(CertificateSet set, String name) {
    return set == CertificateSet.API_SERVER && name.equals("admin");
  }

  /** Returns the specs of all leaf certificates of a cluster, in issuing order. */
  public static List<LeafCertificateSpec> of(ClusterPlan plan) {
    List<LeafCertificateSpec> leaves = new ArrayList<>();
    for (ClusterPlan.Member member : plan.members()) {
      List<String> sans = withLoopback(member.name(), member.sans());
      leaves.add(leaf(CertificateSet.STORE_PEER, member.name(), Use.PEER, sans));
      leaves.add(leaf(CertificateSet.STORE_CLIENT, member.name(), Use.SERVER, sans));
    }
    leaves.add(client(CertificateSet.STORE_CLIENT, "apiserver", "kube-apiserver"));
    leaves.add(client(CertificateSet.STORE_CLIENT, "kv", "root"));
    addControlPlane(leaves, plan);
    for (ClusterPlan.NodePlan node : plan.nodes()) {
      List<String> sans = withLoopback(node.name(), node.sans());
      String user = "system:node:" + node.name();
      CertificateSet kubelet = CertificateSet.API_SERVER_NODE;
      leaves.add(
          new LeafCertificateSpec(kubelet, node.name(), user, NODE_GROUPS, Use.SERVER, sans));
      leaves.add(client(kubelet, node.name() + "-client", user, NODE_GROUPS));
      leaves.add(leaf(CertificateSet.NODE, node.name(), Use.PEER, sans));
    }
    checkNames(leaves);
    return leaves;
  }

  /** Returns the spec regardless of the rest of the cluster; empty if the set forbids the name. */
  public static Optional<LeafCertificateSpec> forName(CertificateSet set, String name) {
    String node = name.endsWith("-client") ? name.substring(0, name.length() - 7) : name;
    ClusterPlan plan =
        requiredNames(set).contains(name)
            ? ClusterPlan.of(List.of(), List.of(), List.of())
            : ClusterPlan.of(
                List.of(new ClusterPlan.Member(name, List.of())),
                List.of(new ClusterPlan.NodePlan(node, List.of())),
                List.of());
    return of(plan).stream().filter(leaf -> leaf.set == set && leaf.name.equals(name)).findFirst();
  }

  /** Derives the usage from the set and name only, as the cluster plan may be unavailable. */
  public static Use use(CertificateSet set, String name) {
    return switch (set) {
      case STORE_PEER, NODE -> Use.PEER;
      case STORE_CLIENT -> name.equals("apiserver") || name.equals("kv") ? Use.CLIENT : Use.SERVER;
      case API_SERVER -> name.equals("apiserver") ? Use.SERVER : Use.CLIENT;
      case API_SERVER_NODE ->
          name.equals("apiserver") || name.endsWith("-client") ? Use.CLIENT : Use.SERVER;
    };
  }

  /** Returns the names of the leaf certificates that a set has in every cluster. */
  public static List<String> requiredNames(CertificateSet set) {
    return switch (set) {
      case STORE_PEER -> List.of();
      case NODE -> List.of(PkiLayout.HEALTH);
      case STORE_CLIENT -> List.of("apiserver", "kv");
      case API_SERVER ->
          List.of(
              "apiserver", "admin", "controllers", "scheduler", "proxy", "gateway", "front-proxy");
      case API_SERVER_NODE -> List.of("apiserver");
    };
  }

  /** Returns the API server's client certificate for kubelets that trust only the cluster CA. */
  public static LeafCertificateSpec kubeadmKubeletClient() {
    return client(
        CertificateSet.API_SERVER,
        PkiLayout.KUBEADM_KUBELET_CLIENT,
        "kube-apiserver-kubelet-client");
  }

  private static void addControlPlane(List<LeafCertificateSpec> leaves, ClusterPlan plan) {
    CertificateSet set = CertificateSet.API_SERVER;
    List<String> sans = plan.allApiServerSans();
    leaves.add(
        new LeafCertificateSpec(set, "apiserver", "kube-apiserver", List.of(), Use.SERVER, sans));
    leaves.add(client(set, "admin", "kubernetes-admin", List.of("system:masters")));
    leaves.add(client(set, "controllers", "system:kube-controller-manager"));
    leaves.add(client(set, "scheduler", "system:kube-scheduler"));
    leaves.add(client(set, "proxy", "system:kube-proxy"));
    leaves.add(client(set, "gateway", "kontiki:gateway"));
    leaves.add(client(set, "front-proxy", "front-proxy-client"));
    leaves.add(
        client(CertificateSet.API_SERVER_NODE, "apiserver", "kube-apiserver-kubelet-client"));
    String health = PkiLayout.HEALTH;
    leaves.add(leaf(CertificateSet.NODE, health, Use.PEER, withLoopback(health, List.of())));
  }

  private static LeafCertificateSpec leaf(
      CertificateSet set, String name, Use use, List<String> sans) {
    return new LeafCertificateSpec(set, name, name, List.of(), use, sans);
  }

  private static LeafCertificateSpec client(CertificateSet set, String name, String user) {
    return client(set, name, user, List.of());
  }

  private static LeafCertificateSpec client(
      CertificateSet set, String name, String user, List<String> groups) {
    return new LeafCertificateSpec(set, name, user, groups, Use.CLIENT, List.of());
  }

  private static List<String> withLoopback(String name, List<String> sans) {
    return Stream.concat(Stream.of(name, "localhost", "127.0.0.1"), sans.stream())
        .distinct()
        .toList();
  }

  /** Rejects file name collisions, such as a member {@code kv} or a node {@code apiserver}. */
  private static void checkNames(List<LeafCertificateSpec> leaves) {
    Map<String, LeafCertificateSpec> files = new LinkedHashMap<>();
    for (LeafCertificateSpec leaf : leaves) {
      String file = leaf.set.directory() + "/" + leaf.name;
      if (leaf.name.equals("ca") || files.put(file, leaf) != null) {
        throw new PkiException(
            "the name '%s' is taken in the set %s: rename the member or node"
                .formatted(leaf.name, leaf.set.directory()));
      }
    }
  }
}
