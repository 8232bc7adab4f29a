package kontiki.integration.controlplane;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;

/**
 * A control plane for tests, run as in production: one process per component, with mutual TLS, on
 * free loopback ports.
 */
final class TestControlPlane implements AutoCloseable {
  private final Path directory;
  private final PkiDirectory pki;
  private final List<ComponentProcess> components = new ArrayList<>();
  private final ComponentProcess store;
  private final ComponentProcess apiServer;
  private final ComponentProcess scheduler;

  TestControlPlane(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    ClusterPlan.Member member =
        new ClusterPlan.Member(SingleMemberFlags.NAME, List.of("127.0.0.1"));
    this.pki =
        PkiDirectory.create(
            directory.resolve("pki"),
            ClusterPlan.of(List.of(member), List.of(), List.of()),
            InstantSource.system());
    SecretEncryptionKeys.NONE.write(SecretEncryptionKeys.path(pki.root()));
    try {
      this.store =
          startComponent(
              "info,kontiki.kvstore.access=debug",
              SingleMemberFlags.flags(directory.resolve("store"), pki));
      this.apiServer =
          startComponent(
              "info,kontiki.access=debug",
              apiServerFlags(pki, "https://127.0.0.1:" + store.port("listening address=")));
      int port = apiServer.port("ready addresses=");
      Path kubeconfig = kubeconfig("controllers", port);
      var _ =
          startComponent(
              "info",
              List.of(
                  "controllers",
                  "--kubeconfig=" + kubeconfig,
                  "--root-ca-file=" + pki.caCertificate(CertificateSet.API_SERVER),
                  "--service-account-private-key-file=" + pki.serviceAccountKey(),
                  signing("kubelet-client-cert", pki.caCertificate(CertificateSet.API_SERVER_NODE)),
                  signing("kubelet-client-key", pki.caKey(CertificateSet.API_SERVER_NODE)),
                  signing(
                      "kubelet-serving-cert", pki.caCertificate(CertificateSet.API_SERVER_NODE)),
                  signing("kubelet-serving-key", pki.caKey(CertificateSet.API_SERVER_NODE)),
                  signing("node-to-node-cert", pki.caCertificate(CertificateSet.NODE)),
                  signing("node-to-node-key", pki.caKey(CertificateSet.NODE)),
                  // This control plane has no kubelet that reports node status.
                  "--node-monitor-grace-period=1h"));
      this.scheduler =
          startComponent(
              "info,kontiki.orchestrator.scheduler=debug",
              List.of("scheduler", "--kubeconfig=" + kubeconfig("scheduler", port)));
    } catch (IOException | InterruptedException | AssertionError e) {
      close();
      throw e;
    }
  }

  private static String signing(String what, Path file) {
    return "--cluster-signing-" + what + "-file=" + file;
  }

  PkiDirectory pki() {
    return pki;
  }

  ComponentProcess store() {
    return store;
  }

  ComponentProcess apiServer() {
    return apiServer;
  }

  ComponentProcess scheduler() {
    return scheduler;
  }

  List<Long> pids() {
    return components.stream().map(ComponentProcess::pid).toList();
  }

  /** Returns a client with the administrator's certificate. */
  ApiClient admin() throws IOException, InterruptedException {
    return ApiClient.connect(KubeConfig.load(adminKubeconfig()));
  }

  Path adminKubeconfig() throws IOException, InterruptedException {
    return kubeconfig("admin", apiServer.port("ready addresses="));
  }

  private ComponentProcess startComponent(String levels, List<String> arguments)
      throws IOException {
    ComponentProcess role = ComponentProcess.start(directory, levels, arguments);
    components.add(role);
    return role;
  }

  static List<String> apiServerFlags(PkiDirectory pki, String store) {
    return List.of(
        "apiserver",
        "--etcd-servers=" + store,
        "--etcd-cafile=" + pki.caCertificate(CertificateSet.STORE_CLIENT),
        "--etcd-certfile=" + pki.certificate(CertificateSet.STORE_CLIENT, "apiserver"),
        "--etcd-keyfile=" + pki.key(CertificateSet.STORE_CLIENT, "apiserver"),
        "--encryption-provider-config=" + SecretEncryptionKeys.path(pki.root()),
        "--encryption-provider-config-automatic-reload",
        "--secure-port=0",
        "--enable-bootstrap-token-auth",
        "--tls-cert-file=" + pki.certificate(CertificateSet.API_SERVER, "apiserver"),
        "--tls-private-key-file=" + pki.key(CertificateSet.API_SERVER, "apiserver"),
        "--client-ca-file=" + pki.caCertificate(CertificateSet.API_SERVER),
        "--node-client-ca-file=" + pki.caCertificate(CertificateSet.API_SERVER_NODE),
        "--service-account-key-file=" + pki.serviceAccountPublicKey(),
        "--service-account-signing-key-file=" + pki.serviceAccountKey());
  }

  private Path kubeconfig(String name, int port) throws IOException {
    Path file = directory.resolve(name + ".kubeconfig");
    KubeConfig.of(
            "house",
            name,
            "https://127.0.0.1:" + port,
            Files.readString(pki.caCertificate(CertificateSet.API_SERVER)),
            Files.readString(pki.certificate(CertificateSet.API_SERVER, name)),
            Files.readString(pki.key(CertificateSet.API_SERVER, name)))
        .write(file);
    return file;
  }

  @Override
  public void close() {
    components.reversed().forEach(ComponentProcess::close);
  }
}
