package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@code --hardened} takes effect and lasts, and {@code cis} notices each setting that is undone.
 */
@Tag("long")
class HardeningTest {
  private static final String AUDIT_LOG = Host.DATA_DIR + "/hardening/audit.log";
  private static final String BACKUP = " /var/lib/backup --passphrase-file /var/lib/passphrase";

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void oneHost() {
    Host host = testbed.addHost("alpha");
    var cluster = new Cluster(host);
    cluster.up(host.launcher(), "--isolated", "--hardened");
    host.kontiki("cis").succeeds("^1.2.1 +pass", " 0 not-applicable, .* 0 fail$");
    host.kontiki("cis -o json").succeeds("\"fail\": 0");
    assertSettingsTakeEffect(host, cluster);

    testbed.step("each undone setting fails its check");
    host.kontiki(
            "up --apiserver-arg anonymous-auth=true --apiserver-arg audit-log-maxbackup=2"
                + " --kubelet-arg pod-max-pids=-1")
        .succeeds();
    host.run("chmod", "644", Host.DATA_DIR + "/admin.kubeconfig").succeeds();
    awaitFailures(host, "1.1.13", "1.2.1", "1.2.18", "4.2.13");
    host.shell("echo '# edited' >>" + Host.DATA_DIR + "/hardening/audit-policy.yaml").succeeds();
    awaitFailures(host, "1.1.13", "1.2.1", "1.2.18", "3.2.2", "4.2.13");

    testbed.step("a stopped cluster passes nothing, and starts hardened");
    host.kontiki("down --keep-data --grace-period 0").succeeds();
    host.kontiki("cis").fails(" 0 pass, 0 exception");
    host.kontiki(
            "up --apiserver-arg anonymous-auth- --apiserver-arg audit-log-maxbackup- --kubelet-arg"
                + " pod-max-pids-")
        .succeeds();
    awaitFailures(host);

    testbed.step("a restored cluster is hardened");
    host.write("/var/lib/passphrase", "correct horse battery staple\n");
    host.kontiki("backup create" + BACKUP).succeeds("is saved in");
    host.kontiki("backup verify" + BACKUP).succeeds("intact");
    cluster.down();
    host.kontiki("backup restore --yes" + BACKUP).succeeds();
    awaitFailures(host);
    host.kubectl("get secret db").succeeds();
    cluster.down();
  }

  private void assertSettingsTakeEffect(Host host, Cluster cluster) {
    testbed.step("a built-in image runs with seccomp, and unsafe objects are refused");
    cluster.kubectl("create deployment web --image kontiki/kubia").succeeds();
    cluster.awaitReadyPods(1, "app=web");
    assertThat(
            cluster
                .pods("app=web")
                .getFirst()
                .getSpec()
                .getContainers()
                .getFirst()
                .getImagePullPolicy())
        .isEqualTo("Always");
    cluster.kubectl("exec deploy/web -- cat /proc/1/status").succeeds("^Seccomp:\\s+2$");
    cluster.kubectl("run root --image kontiki/kubia --privileged").fails("violates PodSecurity");
    cluster
        .kubectl("expose deployment web --port 80 --external-ip 192.0.2.1")
        .fails("(?i)external ?IPs");
    assertThat(host.kontiki("doctor").stdout()).contains("running on kn1");

    testbed.step("the audit log has no Secret, token or heartbeat");
    cluster.kubectl("create secret generic db --from-literal word=planted1").succeeds();
    String token = cluster.kubectl("create token default").output();
    assertThat(host.read(AUDIT_LOG))
        .contains("/namespaces/default/secrets", "/serviceaccounts/default/token")
        .doesNotContain("planted1", "cGxhbnRlZDE=", token)
        .doesNotContainPattern("/leases/[^\"]*\",\"verb\":\"update\"");
    host.run("stat", "-c", "%a", AUDIT_LOG).succeeds("^600$");
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void twoHosts() {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    var cluster = new Cluster(alpha, beta);
    cluster.init();
    alpha.kontiki("cis").fails("^To fix 1.2.16: Run '.*up --hardened'");

    testbed.step("a running control plane is hardened, and load balancers can probe it");
    alpha.kontiki("up --hardened").succeeds();
    awaitFailures(alpha);
    String server = "https://" + alpha.address() + ":6443";
    beta.run("curl", "-fsSk", server + "/readyz").succeeds("ok");
    beta.run("curl", "-fsSk", server + "/version").fails("401");

    testbed.step("a worker joins with a token, and is hardened without the flag");
    cluster.join(beta, cluster.workerJoinCommand());
    awaitFailures(beta);
    beta.kontiki("cis").succeeds("^1.2.1 +not-applicable", "^4.2.14 +pass");

    testbed.step("it stays hardened after a power loss, until it opts out");
    beta.powerOff();
    cluster.powerOn(beta);
    awaitFailures(beta);
    beta.kontiki("up --hardened=false").succeeds();
    awaitFailures(beta, "4.2.13", "4.2.14", "5.6.2");

    cluster.reset(beta);
    cluster.reset(alpha);
  }

  /** Waits, because the supervisor may not have probed every component yet. */
  private static void awaitFailures(Host host, String... checks) {
    within(
        60,
        () -> {
          Result report = host.kontiki("cis");
          List<String> failed =
              Pattern.compile("(?m)^([0-9.]+) +fail ")
                  .matcher(report.stdout())
                  .results()
                  .map(match -> match.group(1))
                  .toList();
          assertThat(failed).as(report::stdout).containsExactly(checks);
          assertThat(report.exitCode()).as(report::toString).isEqualTo(checks.length == 0 ? 0 : 1);
        });
  }
}
