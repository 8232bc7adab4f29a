package kontiki.node.host.bringup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Processes;
import kontiki.node.host.cluster.UserKubeconfig;
import kontiki.node.host.supervise.Kubeconfigs;
import kontiki.orchestrator.client.Connection;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Renewal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code up} on a running cluster after another process has reissued its certificates. */
class RenewedKubeconfigTest {
  @TempDir Path folder;

  @Test
  void thePersonGetsTheRenewedCertificate() throws Exception {
    Path file = folder.resolve("config");
    ClusterSpec spec =
        new ClusterSpec(
            "id", "m", folder.resolve("data"), 1, 1, Processes.SHARED, Optional.of(file));
    Bringup bringup = new Bringup(spec, new Timeline(new PrintWriter(Writer.nullWriter())));
    PkiDirectory pki = bringup.issue();
    Kubeconfigs kubeconfigs = new Kubeconfigs(pki, spec.site());
    new UserKubeconfig(file).merge(kubeconfigs.admin());
    Connection before = KubeConfig.load(file).connection();

    assertThat(bringup.renewCertificates()).isFalse();
    assertThat(KubeConfig.load(file).connection()).isEqualTo(before);
    new Renewal(pki, InstantSource.system())
        .renew(new Renewal.Leaf(CertificateSet.API_SERVER, "admin"));
    assertThat(bringup.renewCertificates()).isFalse();
    assertThat(KubeConfig.load(file).connection())
        .isEqualTo(kubeconfigs.admin().connection())
        .isNotEqualTo(before);
  }
}
