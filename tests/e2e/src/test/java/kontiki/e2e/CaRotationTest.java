package kontiki.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** On one host under load, certificates are valid for one minute, and every CA is rotated. */
@Tag("long")
class CaRotationTest {
  private static final String FIRST_CERTIFICATE_OF_EACH_FILE =
      "awk 'FNR == 1 { on = 1 } on; /END CERTIFICATE/ { on = 0 }' "
          + Host.DATA_DIR
          + "/pki/*/*.crt";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void nothingRestartsAndNoRequestFails() {
    Host host = testbed.addHost("alpha");
    var cluster = new Cluster(host);
    testbed.step("up with two nodes and three datastore members");
    cluster.up(host.launcher(), "--isolated", "--nodes", "2", "--members", "3");
    Map<String, String> pids = Cluster.componentPids(host);
    var clients = new CaRotationClients(testbed, cluster, host);

    host.kontiki("pki renew --all --life 1m").succeeds("kv: renewed");
    for (int round = 0; round < 3; round++) {
      awaitRenewal(host);
    }
    clients.rotateEveryCa();
    awaitRenewal(host);
    clients.assertUndisturbedAndStop();

    assertThat(Cluster.componentPids(host)).isEqualTo(pids);
    host.kontiki("pki verify").succeeds("certificates and keys are valid");
    cluster.down();
  }

  private void awaitRenewal(Host host) {
    testbed.step("every certificate is renewed");
    List<X509Certificate> before = certificates(host);
    within(
        90,
        () ->
            assertThat(certificates(host).stream().filter(before::contains).distinct())
                .extracting(certificate -> certificate.getSubjectX500Principal().getName())
                .as("the unchanged certificates, which must be the five CAs")
                .hasSize(5));
  }

  private static List<X509Certificate> certificates(Host host) {
    byte[] pem = host.shell(FIRST_CERTIFICATE_OF_EACH_FILE).output().getBytes(UTF_8);
    try {
      return CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(pem))
          .stream()
          .map(X509Certificate.class::cast)
          .toList();
    } catch (CertificateException e) {
      throw new IllegalStateException("a certificate file on " + host.name() + " is invalid", e);
    }
  }
}
