package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ServiceAccount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts of {@code kontiki envtest} with command lines of envtest, kubeadm and kwok. */
@Tag("long")
class EnvtestTest {
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";

  @TempDir Path directory;
  private final List<ComponentProcess> processes = new ArrayList<>();

  @AfterEach
  void stop() {
    processes.reversed().forEach(ComponentProcess::close);
  }

  @Test
  void scriptsRunControlPlane() throws Exception {
    Path assets = directory.resolve("it's assets");
    try (var envtest = ComponentProcess.start(directory, "warn", List.of("envtest", "" + assets))) {
      var _ = envtest.line(line -> line.equals(assets.toString()));
    }
    PkiDirectory pki =
        PkiDirectory.create(
            directory.resolve("pki"),
            ClusterPlan.of(
                List.of(new ClusterPlan.Member("m1", List.of("127.0.0.1"))), List.of(), List.of()),
            InstantSource.system());
    int etcd =
        run(
                assets,
                "etcd",
                "--listen-peer-urls=http://127.0.0.1:0",
                "--listen-client-urls=http://127.0.0.1:0",
                "--advertise-client-urls=http://127.0.0.1:0",
                "--data-dir=" + directory.resolve("etcd"))
            .port("listening address=");
    int port = startApiServer(assets, pki, etcd).port("ready addresses=");
    Path kubeconfig = directory.resolve("kubeconfig");
    KubeConfig.of(
            "test",
            "admin",
            "https://127.0.0.1:" + port,
            Files.readString(directory.resolve("certs/apiserver.crt")),
            Files.readString(pki.certificate(CertificateSet.API_SERVER, "admin")),
            Files.readString(pki.key(CertificateSet.API_SERVER, "admin")))
        .write(kubeconfig);
    ComponentProcess controllers =
        run(
            assets,
            "kube-controller-manager",
            "--kubeconfig=" + kubeconfig,
            "--allocate-node-cidrs=true",
            "--controllers=*,bootstrapsigner,-serviceaccount",
            "--cluster-signing-cert-file=" + pki.caCertificate(CertificateSet.API_SERVER),
            "--cluster-signing-key-file=" + pki.caKey(CertificateSet.API_SERVER),
            "--kube-api-qps=5000");
    var _ = controllers.line(line -> line.contains("--kube-api-qps has no effect"));
    try (ApiClient client = ApiClient.connect(KubeConfig.load(kubeconfig))) {
      var _ = controllers.line(_ -> text(client, MAPS).contains("kube-root-ca.crt"));
      assertThat(text(client, MAPS)).contains("BEGIN CERTIFICATE");
      assertThat(client.resource(ServiceAccount.class).inNamespace("default").find("default"))
          .isEmpty();
      assertThat(text(client, "/metrics"))
          .contains("kontiki_apiserver_namespace_usage_bytes")
          .doesNotContain("kontiki_apiserver_namespace_limit_bytes");
    }
    var _ =
        run(assets, "kubectl", "--kubeconfig=" + kubeconfig, "get", "namespaces")
            .line(line -> line.startsWith("kube-system"));
  }

  private ComponentProcess startApiServer(Path assets, PkiDirectory pki, int etcd)
      throws IOException {
    return run(
        assets,
        "kube-apiserver",
        "--allow-privileged=true",
        "--authorization-mode=RBAC",
        "--bind-address=127.0.0.1",
        "--cert-dir=" + directory.resolve("certs"),
        "--client-ca-file=" + pki.caCertificate(CertificateSet.API_SERVER),
        "--disable-admission-plugins=ServiceAccount",
        "--etcd-servers=http://127.0.0.1:" + etcd,
        "--secure-port=0",
        "--service-account-issuer=https://127.0.0.1/",
        "--service-account-key-file=" + pki.certificate(CertificateSet.API_SERVER, "apiserver"),
        "--service-account-signing-key-file=" + pki.key(CertificateSet.API_SERVER, "apiserver"),
        "--service-cluster-ip-range=10.0.0.0/24");
  }

  private static String text(ApiClient client, String path) {
    return new String(client.get(path), StandardCharsets.UTF_8);
  }

  private ComponentProcess run(Path assets, String script, String... flags) throws IOException {
    List<String> command = new ArrayList<>(List.of(assets.resolve(script).toString()));
    command.addAll(List.of(flags));
    processes.add(ComponentProcess.launch(directory, script, "info", command));
    return processes.getLast();
  }
}
