package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Hosts join a cluster whose CAs are two levels below a company's root. */
@Tag("long")
class ImportedCaTest {
  private static final String PKI = "/var/lib/kontiki/pki/";

  private static final String CREATE_CAS =
      """
      ca() {
        openssl req -x509 -noenc -days 900 -newkey rsa:2048 -subj "/CN=$1" -keyout "$1.key" \\
          -out "$1.crt" -addext keyUsage=critical,keyCertSign,cRLSign "${@:2}"
      }
      ca root
      ca policy -CA root.crt -CAkey root.key
      for set in apiserver apiserver-node node store-client store-peer; do
        ca $set -CA policy.crt -CAkey policy.key
        cat root.crt policy.crt $set.crt $set.key >$set.pem
        $kontiki pki import $set --dir /var/lib/kontiki/pki --authority $set.pem
      done
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void joinedHostsSendTheChainAndDoNotTrustTheRoot() {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    Host worker = testbed.addHost("worker");
    Cluster cluster = new Cluster(alpha, beta, worker);
    alpha
        .shell("cd %s; kontiki=%s; ".formatted(testbed.directory(), alpha.launcher()) + CREATE_CAS)
        .succeeds();
    cluster.init();
    cluster.join(beta, cluster.controlPlaneJoinCommand());
    cluster.join(worker, cluster.workerJoinCommand());

    testbed.step("the root verifies every server, and no host trusts it");
    for (Host host : List.of(alpha, beta, worker)) {
      for (int port : host.equals(worker) ? List.of(10250) : List.of(10250, 6443, 2379, 2380)) {
        alpha
            .shell(
                "openssl s_client -CAfile %s/root.crt -connect %s:%d </dev/null || true"
                    .formatted(testbed.directory(), host.address(), port))
            .succeeds("depth=3 CN = root", "Verification: OK");
      }
      host.shell("grep -c BEGIN " + PKI + "*/ca.crt | cut -d: -f2 | sort -u").succeeds("\\A1\\Z");
      host.kontiki("pki verify").succeeds();
    }
    within(60, () -> assertClusterInfoHas(3, alpha));
    within(60, () -> worker.run("ls", PKI + "apiserver/ca.chain").succeeds());

    testbed.step("a rotation removes the chain");
    alpha.kontiki("pki rotate apiserver").succeeds("the old CA is no longer trusted");
    within(60, () -> assertClusterInfoHas(1, alpha));
    for (Host host : List.of(alpha, beta, worker)) {
      within(60, () -> host.run("test", "!", "-e", PKI + "apiserver/ca.chain").succeeds());
    }
  }

  private static void assertClusterInfoHas(int certificates, Host host) {
    String kubeconfig =
        host.kubectl("-n kube-public get configmap cluster-info -o jsonpath={.data.kubeconfig}")
            .succeeds()
            .stdout();
    String data = kubeconfig.replaceFirst("(?s).*certificate-authority-data: *(\\S+).*", "$1");
    String bundle = new String(Base64.getMimeDecoder().decode(data), StandardCharsets.US_ASCII);
    assertThat(bundle.lines().filter(line -> line.contains("BEGIN"))).hasSize(certificates);
  }
}
