package kontiki.node.setup.bootstrap.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.UserKubeconfig;
import kontiki.orchestrator.client.Connection;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Renewal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code up} on a running cluster after another process has reissued its certificates. */
class RenewedKubeconfigTest {
  @TempDir Path directory;

  @Test
  void userKubeconfigGetsRenewedCertificate() throws Exception {
    Path file = directory.resolve("config");
    ClusterSpec spec =
        new ClusterSpec(
            "id", "m", directory.resolve("data"), 1, 1, ProcessMode.SHARED, Optional.of(file));
    ClusterUpSequence bringup =
        new ClusterUpSequence(spec, new StepPrinter(new PrintWriter(Writer.nullWriter())));
    PkiDirectory pki = bringup.prepareCredentials();
    KubeconfigGenerator kubeconfigs = new KubeconfigGenerator(pki, spec.network());
    new UserKubeconfig(file).merge(kubeconfigs.admin(), List.of());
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
