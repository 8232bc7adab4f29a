package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Commands, kubectl and a boot use the cluster that the user has chosen, or fail. */
@Tag("long")
class ChosenClusterTest {
  private static final String DATA = "/var/lib/kontiki-clusters/east";
  private static final String FIRST = "/var/lib/first.kubeconfig";
  private static final String SECOND = "/var/lib/second.kubeconfig";
  private static final String PRODUCTION =
      """
      current-context: prod
      clusters: [{name: prod, cluster: {server: "https://127.0.0.1:1"}}]
      users: [{name: me, user: {token: none}}]
      contexts: [{name: prod, context: {cluster: prod, user: me}}]
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);
  private Host host;

  @BeforeEach
  void boot() {
    host = testbed.addHost("alpha");
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aNamedClusterIsNeverConfusedWithAnother() {
    host.write(FIRST, PRODUCTION);
    host.write(SECOND, PRODUCTION);
    testbed.step("a boot creates no cluster");
    host.shell(atBoot("up --yes --isolated")).fails("never creates one");
    host.shell("test ! -e " + Host.DATA_DIR + "/cluster.json").succeeds();

    testbed.step("up selects the cluster in a KUBECONFIG that sudo has hidden");
    host.shell(sudo(FIRST, "up --isolated --cluster-name east")).succeeds();
    nodes(FIRST);
    host.shell(sudo(SECOND, "up --cluster-name east")).succeeds("already running");
    nodes(SECOND);

    useTheFlag();
    rotateTheCa();

    loseTheDatastore();

    testbed.step("down selects no other cluster");
    host.shell("sed -i 's/^current-context.*/current-context: prod/' " + SECOND).succeeds();
    host.shell(sudo(FIRST, "down --keep-data --grace-period 0 --cluster-name east"))
        .succeeds("kubectl now uses no cluster");
    host.kontiki("ctl get nodes --kubeconfig", FIRST).fails("kontiki-east");
    assertThat(host.run("cat", SECOND).stdout()).isEqualToIgnoringNewLines(PRODUCTION);

    testbed.step("a cluster does not start without its datastore");
    host.run("mv", DATA + "/store", "/var/lib/moved").succeeds();
    host.shell(atBoot("up --cluster-name east")).fails("would start empty");
    host.run("mv", "-T", "/var/lib/moved", DATA + "/store").succeeds();

    testbed.step("a boot adds the context again, and selects nothing");
    host.shell(atBoot("up --cluster-name east")).succeeds();
    host.kontiki("ctl get nodes --cluster-name east --kubeconfig", SECOND).succeeds("east-kn1");
    host.run("grep", "current-context", SECOND).succeeds("prod");
    host.kontiki("down --yes --grace-period 0 --cluster-name east").succeeds();
  }

  private void loseTheDatastore() {
    testbed.step("a running cluster does not restart without its datastore");
    host.kontiki("ctl create configmap kept --kubeconfig", FIRST).succeeds();
    String status = host.kontiki("status --cluster-name east").output();
    Matcher member = Pattern.compile("store-m1 +running +(\\d+)").matcher(status);
    assertThat(member.find()).as(status).isTrue();
    host.run("mv", DATA + "/store", "/var/lib/moved").succeeds();
    host.run("kill", "-KILL", member.group(1)).succeeds();
    Poll.within(60, () -> host.kontiki("status --cluster-name east").fails("would start empty"));
    host.run("mv", "-T", "/var/lib/moved", DATA + "/store").succeeds();
    Poll.within(120, () -> host.kontiki("ctl get configmap kept --kubeconfig", FIRST).succeeds());
  }

  private void useTheFlag() {
    testbed.step("every kind of command takes the same flag");
    host.kontiki("kv endpoint health --cluster --cluster-name east").succeeds("2479 is healthy");
    host.kontiki("pki verify --cluster-name east").succeeds(DATA + "/pki");
    host.kontiki("pki list --cluster-name east --dir /var/lib/kontiki/pki").fails("omit --dir");
    host.kontiki("token list --cluster-name east").succeeds();
    host.kontiki("monitoring config --cluster-name east").succeeds("scrape_configs");
    String archive = DATA + "/images/kubia.tar";
    host.kontiki("image load --name east", archive).fails("east is a cluster");
    host.kontiki("image load --cluster-name east --name app:1", archive).succeeds("app:1");
  }

  private void rotateTheCa() {
    testbed.step("a CA rotation stops at a kubeconfig that it cannot update, and resumes");
    String rotate = "pki rotate apiserver --cluster-name east";
    host.kontiki(rotate, "--step").succeeds("both the old and the new CA are trusted");
    // A file cannot be replaced while it is a mount point.
    host.run("mount", "--bind", FIRST, FIRST).succeeds();
    host.kontiki(rotate, "--step").fails("would lock out a user.*" + FIRST);
    nodes(FIRST);
    host.run("umount", FIRST).succeeds();
    String copy = "/var/lib/copy.kubeconfig";
    host.run("cp", DATA + "/admin.kubeconfig", copy).succeeds();
    host.shell(sudo(copy, rotate)).succeeds("the old CA is no longer trusted");
    for (String file : List.of(FIRST, SECOND, copy)) {
      nodes(file);
      host.kontiki("pki inspect --cluster-name east", file).succeeds();
    }
  }

  private void nodes(String kubeconfig) {
    host.kontiki("ctl get nodes --kubeconfig", kubeconfig).succeeds("east-kn1");
  }

  /** Like sudo, the inner shell has the variable, and starts the command without it. */
  private String sudo(String kubeconfig, String command) {
    return "KUBECONFIG=%s sh -c 'env -u KUBECONFIG SUDO_USER=root %s %s; exit'"
        .formatted(kubeconfig, host.launcher(), command);
  }

  private String atBoot(String command) {
    return "KONTIKI_SERVICE=1 " + host.launcher() + " " + command;
  }
}
