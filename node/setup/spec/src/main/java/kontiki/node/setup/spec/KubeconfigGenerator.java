package kontiki.node.setup.spec;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;

/**
 * Generates a cluster's kubeconfigs. Component kubeconfigs refer to certificate files, so renewed
 * certificates take effect without a rewrite. The administrator's kubeconfig embeds its
 * certificates.
 */
public final class KubeconfigGenerator {

  /** The name of the supervisor's kubeconfig on a control plane of a multi-machine cluster. */
  private static final String SUPERVISOR = "supervisor";

  private final PkiDirectory pki;
  private final NetworkSpec network;
  private final String localServer;

  public KubeconfigGenerator(PkiDirectory pki, NetworkSpec network) {
    this.pki = pki;
    this.network = network;
    this.localServer = "https://127.0.0.1:" + network.serverPort();
  }

  /** Writes the kubeconfigs of all components and of the administrator. */
  public void write(ClusterSpec spec) throws IOException {
    ClusterDataDirLayout layout = spec.layout();
    List<String> servers =
        network.isHostNode() ? urls(SavedApiServerAddresses.read(spec)) : List.of();
    for (LocalNode place : spec.localNodes()) {
      String node = place.name();
      writeFile(layout.kubeconfig(node + "-kubelet"), kubelet(node), servers);
      // A joined worker has a single identity, which its proxy also uses to read Services.
      writeFile(
          layout.kubeconfig(node + "-proxy"),
          spec.hasControlPlane()
              ? text(network.serverUrl(), CertificateSet.API_SERVER, "proxy")
              : kubelet(node),
          servers);
    }
    if (spec.hasControlPlane()) {
      List<String> local = replaced(servers, network.serverUrl(), localServer);
      writeFile(layout.kubeconfig("controllers"), client("controllers"), local);
      writeFile(layout.kubeconfig("scheduler"), client("scheduler"), local);
      writeFile(
          layout.kubeconfig("gateway"),
          text(network.serverUrl(), CertificateSet.API_SERVER, "gateway"),
          servers);
      if (network.isHostNode()) {
        writeFile(layout.kubeconfig(SUPERVISOR), client("admin"), local);
      }
      String published = "https://" + network.publicEndpoint();
      // Commands must also work while a load balancer or a virtual IP is down.
      List<String> publishedFirst =
          Stream.concat(Stream.of(published), servers.stream()).distinct().toList();
      withServerList(admin(), servers.isEmpty() ? servers : publishedFirst)
          .write(layout.adminKubeconfig());
    }
  }

  /** Returns the supervisor's kubeconfig on a control plane, or the kubelet's on a worker. */
  public static KubeConfig hostKubeconfig(ClusterSpec spec) throws IOException {
    String name = spec.hasControlPlane() ? SUPERVISOR : spec.network().node() + "-kubelet";
    return KubeConfig.load(spec.layout().kubeconfig(name));
  }

  private static List<String> urls(List<String> servers) {
    return servers.stream().map(server -> "https://" + server).toList();
  }

  private static List<String> replaced(List<String> servers, String target, String replacement) {
    return servers.stream().map(server -> server.equals(target) ? replacement : server).toList();
  }

  /**
   * Returns the administrator's self-contained kubeconfig. In a multi-machine cluster it uses the
   * published endpoint, so users can copy it to another host.
   */
  public KubeConfig admin() throws IOException {
    CertificateKeyPair credentials =
        CertificateKeyPair.readMatching(
            pki.certificate(CertificateSet.API_SERVER, "admin"),
            pki.key(CertificateSet.API_SERVER, "admin"));
    return KubeConfig.of(
        network.slot().context(),
        network.slot().context(),
        userServer(),
        pki.bundleForClients(CertificateSet.API_SERVER),
        credentials.chain().stream().map(Pem::encode).collect(Collectors.joining()),
        Pem.encode(credentials.key()));
  }

  /** Returns the URL for the kubeconfigs of users. */
  public String userServer() {
    return network.isHostNode() ? "https://" + network.publicEndpoint() : localServer;
  }

  /** Refers to the certificate files, so that a long-lived client picks up renewals. */
  public KubeConfig reloadingAdmin() {
    return KubeConfig.parse(client("admin"), Path.of("/"));
  }

  /** Connects to a control plane's own API server. */
  public static ApiClient connectAsAdmin(ClusterSpec spec) {
    PkiDirectory pki = PkiDirectory.open(spec.layout().pki());
    return ApiClient.connect(
        new KubeconfigGenerator(pki, spec.network()).reloadingAdmin(), "kontiki");
  }

  /** Returns a kubeconfig for a local client, given the name of its certificate. */
  public String client(String name) {
    return text(localServer, CertificateSet.API_SERVER, name);
  }

  private String kubelet(String node) {
    return text(
        network.serverUrl(),
        CertificateSet.API_SERVER,
        CertificateSet.API_SERVER_NODE,
        node + "-client");
  }

  /** Returns a kubeconfig for probing a kubelet with the API server's certificate. */
  public String kubeletProbe(String server) {
    return text(server, CertificateSet.API_SERVER_NODE, "apiserver");
  }

  /** Returns a kubeconfig for probing a joined worker's proxy with the node-to-node certificate. */
  public String peerProbe(String server, String node) {
    return text(server, CertificateSet.NODE, node);
  }

  /** Returns a kubeconfig that probes a joined worker's kubelet with its client certificate. */
  public String selfProbe(String server, String node) {
    return text(server, CertificateSet.API_SERVER_NODE, node + "-client");
  }

  /** Returns a kubeconfig for probing a component with the health check certificate. */
  public String healthProbe(String server) {
    return text(server, CertificateSet.NODE, PkiDirectory.HEALTH);
  }

  /** Returns a kubeconfig for probing an etcd member with the API server's certificate. */
  public String etcdProbe(String server) {
    return text(server, CertificateSet.STORE_CLIENT, "apiserver");
  }

  private String text(String server, CertificateSet set, String name) {
    return text(server, set, set, name);
  }

  private String text(String server, CertificateSet caSet, CertificateSet set, String name) {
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
            pki.caCertificate(caSet),
            name,
            pki.certificate(set, name),
            pki.key(set, name));
  }

  private static void writeFile(Path file, String text, List<String> servers) throws IOException {
    withServerList(KubeConfig.parse(text, Path.of("/")), servers).write(file);
  }

  private static KubeConfig withServerList(KubeConfig config, List<String> servers) {
    return servers.isEmpty() ? config : config.withServers(servers);
  }
}
