package kontiki.node.host.supervise;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import kontiki.node.host.cluster.ApiServers;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.cluster.Site;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Holding;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;

/**
 * Generates a cluster's kubeconfigs. Component kubeconfigs refer to certificate files, so renewed
 * certificates take effect without a rewrite. The administrator's kubeconfig embeds its
 * certificates.
 */
public final class Kubeconfigs {

  /** The name of the context, cluster and user in the administrator's kubeconfig. */
  public static final String CONTEXT = "kontiki";

  /** The name of the supervisor's kubeconfig on a control plane of a multi-machine cluster. */
  private static final String SUPERVISOR = "supervisor";

  private final PkiDirectory pki;
  private final Site site;
  private final String localServer;

  public Kubeconfigs(PkiDirectory pki, Site site) {
    this.pki = pki;
    this.site = site;
    this.localServer = "https://127.0.0.1:" + site.serverPort();
  }

  /** Writes the kubeconfigs of all components and of the administrator. */
  public void write(ClusterSpec spec) throws IOException {
    Layout layout = spec.layout();
    List<String> servers = site.isMachine() ? urls(ApiServers.read(spec)) : List.of();
    for (NodePlace place : spec.places()) {
      String node = place.name();
      writeFile(layout.kubeconfig(node + "-kubelet"), kubelet(node), servers);
      // A joined worker has a single identity, which its proxy also uses to read Services.
      writeFile(
          layout.kubeconfig(node + "-proxy"),
          spec.hasControlPlane()
              ? text(
                  site.serverUrl(), CertificateSet.API_SERVER, CertificateSet.API_SERVER, "proxy")
              : kubelet(node),
          servers);
    }
    if (spec.hasControlPlane()) {
      List<String> local = replaced(servers, site.serverUrl(), localServer);
      writeFile(layout.kubeconfig("controllers"), client("controllers"), local);
      writeFile(layout.kubeconfig("scheduler"), client("scheduler"), local);
      writeFile(
          layout.kubeconfig("gateway"),
          text(site.serverUrl(), CertificateSet.API_SERVER, CertificateSet.API_SERVER, "gateway"),
          servers);
      if (site.isMachine()) {
        writeFile(layout.kubeconfig(SUPERVISOR), client("admin"), local);
      }
      String published = "https://" + site.published();
      with(admin(), replaced(servers, site.serverUrl(), published)).write(layout.adminKubeconfig());
    }
  }

  /**
   * Returns the kubeconfig that the host itself uses: the supervisor's on a control plane, or the
   * kubelet's on a worker.
   */
  public static Path ownOf(ClusterSpec spec) {
    return spec.layout()
        .kubeconfig(spec.hasControlPlane() ? SUPERVISOR : spec.site().node() + "-kubelet");
  }

  private static List<String> urls(List<String> servers) {
    return servers.stream().map(server -> "https://" + server).toList();
  }

  private static List<String> replaced(List<String> servers, String one, String by) {
    return servers.stream().map(server -> server.equals(one) ? by : server).toList();
  }

  /**
   * Returns the administrator's self-contained kubeconfig. In a multi-machine cluster it uses the
   * published endpoint, so users can copy it to another host.
   */
  public KubeConfig admin() throws IOException {
    Holding own =
        Holding.settled(
            pki.certificate(CertificateSet.API_SERVER, "admin"),
            pki.key(CertificateSet.API_SERVER, "admin"));
    return KubeConfig.of(
        CONTEXT,
        CONTEXT,
        site.isMachine() ? "https://" + site.published() : localServer,
        Files.readString(pki.authority(CertificateSet.API_SERVER)),
        own.chain().stream().map(Pem::encode).collect(Collectors.joining()),
        Pem.encode(own.key()));
  }

  /**
   * Returns an administrator's kubeconfig that refers to the certificate files, so a long-lived
   * client picks up renewals.
   */
  public KubeConfig followed() {
    return KubeConfig.parse(client("admin"), Path.of("/"));
  }

  /** Returns a kubeconfig for a local client, given the name of its certificate. */
  String client(String name) {
    return text(localServer, CertificateSet.API_SERVER, CertificateSet.API_SERVER, name);
  }

  private String kubelet(String node) {
    return text(
        site.serverUrl(),
        CertificateSet.API_SERVER,
        CertificateSet.API_SERVER_NODE,
        node + "-client");
  }

  /** Returns a kubeconfig for probing a kubelet with the API server's certificate. */
  String kubeletProbe(String server) {
    return nodeProbe(server, "apiserver");
  }

  /** Returns a kubeconfig for probing a joined worker's proxy with the node-to-node certificate. */
  String peerProbe(String server, String node) {
    return text(server, CertificateSet.NODE, CertificateSet.NODE, node);
  }

  /**
   * Returns a kubeconfig for probing a joined worker's kubelet with the node's client certificate.
   */
  String ownProbe(String server, String node) {
    return nodeProbe(server, node + "-client");
  }

  private String nodeProbe(String server, String client) {
    return text(server, CertificateSet.API_SERVER_NODE, CertificateSet.API_SERVER_NODE, client);
  }

  /** Returns a kubeconfig for probing a component with the health check certificate. */
  String healthProbe(String server) {
    return text(server, CertificateSet.NODE, CertificateSet.NODE, PkiDirectory.HEALTH);
  }

  /** Returns a kubeconfig for probing an etcd member with the API server's certificate. */
  String storeProbe(String server) {
    return text(server, CertificateSet.STORE_CLIENT, CertificateSet.STORE_CLIENT, "apiserver");
  }

  private String text(String server, CertificateSet authority, CertificateSet set, String name) {
    return """
    apiVersion: v1
    kind: Config
    current-context: kontiki
    contexts:
    - name: kontiki
      context: {cluster: kontiki, user: %s}
    clusters:
    - name: kontiki
      cluster:
        server: %s
        certificate-authority: "%s"
    users:
    - name: %s
      user:
        client-certificate: "%s"
        client-key: "%s"
    """
        .formatted(
            name,
            server,
            pki.authority(authority),
            name,
            pki.certificate(set, name),
            pki.key(set, name));
  }

  private static void writeFile(Path file, String text, List<String> servers) throws IOException {
    with(KubeConfig.parse(text, Path.of("/")), servers).write(file);
  }

  private static KubeConfig with(KubeConfig config, List<String> servers) {
    return servers.isEmpty() ? config : config.withServers(servers);
  }
}
