package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.outbound.Mirror;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the README's quick start through the real sudo, in a checkout that is not built yet. The
 * script outbound/ordinary-user describes the user. Her KUBECONFIG selects another cluster.
 */
@Tag("long")
class OrdinaryUserTest {
  private static final String HOME = "/var/lib/home/ada";
  private static final String KUBECONFIG =
      """
      contexts: [{name: work, context: {cluster: work, user: ada}}]
      users: [{name: ada, user: {}}]
      clusters: [{name: work, cluster: {server: "https://127.0.0.1:7443", certificate-authority: /etc/ssl/certs/ca-certificates.crt}}]
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host laptop;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void theQuickStartBuildsAsTheUserAndLeavesHerOtherClusterAlone() throws IOException {
    prepareLaptop();
    var otherCluster =
        new DetachedCommand(
            laptop, "other", List.of("busybox", "httpd", "-fvvp", "127.0.0.1:7443"));
    laptop.shell(". " + HOME + "/kontiki/node/distribution/launcher/jdk").fails("no JDK 25");

    testbed.step("the README's quick start, word for word");
    List<String> quickStart = QuickStartTest.quickStartBlocks();
    asUser(quickStart.getFirst()).succeeds("Welcome to nginx");
    laptop.run("find", HOME, "-user", "root").lacks(".");
    asUser("./kontiki ctl create secret generic db --from-literal password=gr$'\\303\\274'n")
        .succeeds();
    asUser("./kontiki ctl get secret db -o jsonpath={.data.password}").succeeds("^Z3LDvG4=$");
    asUser("sudo ./kontiki image ls").succeeds("nginx");
    asUser("sudo ./kontiki down --keep-data").succeeds("stopping 1 pod");

    testbed.step("two clusters start at once");
    asUser(
            "sudo ./kontiki up --isolated --name east & sudo ./kontiki up --isolated --name west;"
                + " wait $!")
        .succeeds("waiting: another kontiki command");

    testbed.step("down fails if it cannot stop the pods gracefully");
    asUser(
            """
            ./kontiki ctl --context kontiki-east run web --image kontiki/kubia
            ./kontiki ctl --context kontiki-east wait --for condition=Ready pod/web --timeout 120s
            libraries=node/distribution/target/kontiki/run/native
            mv $libraries{,.hidden}; trap 'mv $libraries{.hidden,}' EXIT
            sudo ./kontiki down --keep-data --name east
            """)
        .fails("could not be stopped gracefully");

    testbed.step("the clusters are deleted, and the user can still build");
    asUser("sudo ./kontiki down --yes --name east; sudo ./kontiki down --yes --name west")
        .succeeds();
    asUser(quickStart.getLast()).fails("use --yes");
    asUser(quickStart.getLast().strip() + " --yes").succeeds("The cluster is removed");
    asUser("mvn --quiet package -Dquick -Dunchecked").succeeds();

    testbed.step("the other cluster is not selected again, and has received no request");
    asUser("./kontiki ctl get nodes").fails("context");
    assertThat(laptop.read(HOME + "/work.kubeconfig")).endsWith(KUBECONFIG);
    assertThat(otherCluster.output()).isEmpty();
    asUser("./kontiki ctl --context work get nodes").fails("7443");
    otherCluster.awaitOutput(20, "127\\.0\\.0\\.1");
  }

  private void prepareLaptop() {
    laptop = testbed.addHost("laptop");
    var mirror = new Mirror(testbed.addHost("mirror"));
    laptop
        .run(
            LocalCommands.resource("outbound/ordinary-user").toString(),
            LocalCommands.ROOT.toString(),
            System.getProperty("java.home"),
            System.getProperty("localRepository"))
        .succeeds();
    mirror.actAsDockerHubFor(laptop);
    asUser("printf %s '" + "current-context: work\n" + KUBECONFIG + "' >~/work.kubeconfig")
        .succeeds();
  }

  /** Runs a script in the checkout, with the variables of the user's login shell. */
  private Result asUser(String script) {
    String login =
        "setpriv --reuid ada --regid ada --init-groups env -i HOME=~ USER=ada"
            + " JAVA_HOME=~/tools/java PATH=~/tools/maven/bin:/usr/bin:/bin"
            + " KUBECONFIG=~/work.kubeconfig bash -ec";
    return laptop.run(
        Duration.ofMinutes(15),
        "",
        LocalCommands.words(login.replace("~", HOME), "cd ~/kontiki\n" + script));
  }
}
