package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A worker that was off until its certificates expired joins again, and keeps its data. */
@Tag("long")
class ExpiredWorkerTest {
  private static final String PKI = Host.DATA_DIR + "/pki/";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aNewTokenReplacesTheCertificates() {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    var cluster = new Cluster(alpha, beta);
    cluster.init();
    cluster.join(beta, cluster.workerJoinCommand());
    cluster.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec:
          nodeName: beta
          tolerations: [{operator: Exists}]
          volumes: [{name: data, emptyDir: {}}]
          containers:
          - {name: main, image: kontiki/kubia, imagePullPolicy: Never, volumeMounts: [{name: data, mountPath: /data}]}
        """);
    Poll.within(120, () -> cluster.kubectl("exec web -- touch /data/kept").succeeds());

    testbed.step("the worker starts with expired certificates");
    beta.reboot();
    expire(alpha, beta, "apiserver-node", "beta-client");
    expire(alpha, beta, "apiserver-node", "beta");
    expire(alpha, beta, "node", "beta");
    String advice = "certificate expired on .*token create --print-join-command";
    assertThat(beta.kontiki("up --yes").stdout()).containsPattern(advice);
    assertThat(beta.kontiki("status").stdout()).containsPattern(advice);
    beta.kontiki("join").fails(advice);
    Poll.within(120, () -> cluster.kubectl("get node beta").succeeds("NotReady"));

    testbed.step("it joins again");
    beta.kontiki("join " + cluster.workerJoinCommand().arguments())
        .succeeds("replaced this node's certificates");
    cluster.kubectl("wait --for=condition=Ready --timeout=180s node/beta").succeeds();
    Poll.within(120, () -> cluster.kubectl("exec web -- ls /data/kept").succeeds());
    Poll.within(120, () -> beta.kontiki("status").succeeds());
    beta.kontiki("pki verify").succeeds();
  }

  /** Signs a certificate again, to expire at once. These hosts have no clock of their own. */
  private static void expire(Host controlPlane, Host worker, String set, String name) {
    String file = PKI + set + "/" + name + ".pem";
    controlPlane.write("/run/worker.pem", worker.read(file));
    String request =
        "openssl x509 -x509toreq -copy_extensions copy -in /run/worker.pem -key /run/worker.pem";
    String sign =
        "openssl x509 -req -copy_extensions copy -days 0 -CA %1$s/ca.crt -CAkey %1$s/ca.key"
            .formatted(PKI + set);
    worker.write(
        file,
        controlPlane.shell(request + " | " + sign + "; openssl pkey -in /run/worker.pem").output()
            + "\n");
  }
}
