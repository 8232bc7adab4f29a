package kontiki.e2e;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code ctl logs} searches two nodes, finds deleted pods, and keeps namespaces apart. */
@Tag("cluster")
class LogSearchTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perJvm();

  private static final int LINES = 2000;

  @Test
  void theLogOfADeletedPodIsFoundByThoseWhoMayReadItUntilItIsPurged(TestNamespace namespace) {
    TestNamespace other = namespace.sibling(namespace.name() + "-other").create();
    runWriter(namespace, "earlier", "kn1");
    runWriter(other, "neighbor", "kn2");
    namespace.ctl("delete pod earlier").succeeds();
    assertThat(namespace.ctl("logs earlier").output().lines()).isEqualTo(lines("earlier"));

    assertSearchOfBothNodes(namespace.host());
    assertUserSeesOnlyTheCurrentNamespace(namespace, other);
    assertPurge(namespace);
    other.delete();
  }

  private static void assertSearchOfBothNodes(Host host) {
    String pattern = "^(earlier|neighbor) LINE [0-9]*(07|13)$";
    List<String> expected =
        Stream.concat(lines("earlier").stream(), lines("neighbor").stream())
            .filter(Pattern.compile(pattern, Pattern.CASE_INSENSITIVE).asPredicate())
            .toList();
    assertThat(host.kontiki("ctl logs -A -i --prefix=false --grep", pattern).output().lines())
        .isNotEmpty()
        .isEqualTo(expected);
  }

  /** The user's namespace has the name of an earlier one. */
  private static void assertUserSeesOnlyTheCurrentNamespace(
      TestNamespace namespace, TestNamespace other) {
    namespace.kubectl("delete namespace --timeout=60s", namespace.name()).succeeds();
    namespace.create();
    namespace
        .kubectl(
            "create rolebinding reader --clusterrole view --serviceaccount",
            namespace.name() + ":default")
        .succeeds();
    Host host = namespace.host();
    String kubeconfig = namespace.file("kubeconfig");
    String token = namespace.kubectl("create token default").output();
    host.run("cp", Host.DATA_DIR + "/admin.kubeconfig", kubeconfig).succeeds();
    List<String> config = concat(host.kubectlCommand(), "--kubeconfig", kubeconfig, "config");
    host.run(concat(config, "set-credentials", "reader", "--token", token)).succeeds();
    host.run(concat(config, "set-context", "--current", "--user", "reader")).succeeds();
    runWriter(namespace, "later", "kn1");

    String logs = "ctl --kubeconfig " + kubeconfig + " logs";
    assertThat(host.kontiki(logs + " -A --prefix=false").output().lines())
        .isEqualTo(lines("later"));
    host.kontiki(logs + " earlier -n", namespace.name()).fails("not found");
    host.kontiki(logs + " --search -n", other.name()).fails("forbidden");
    host.kontiki(logs + " --purge --all --yes -n", namespace.name()).fails("forbidden");
  }

  private static void assertPurge(TestNamespace namespace) {
    Host host = namespace.host();
    host.kontiki("ctl logs -A earlier")
        .succeeds(
            "^\\[%s/pod/earlier/earlier] earlier line %d$".formatted(namespace.name(), LINES));
    host.kontiki("ctl logs -A earlier --purge --yes").succeeds("^purged [1-9]");
    host.kontiki("ctl logs -A earlier").lacks(".");
  }

  /** The pod keeps running, because containerd can drop the last output of one that exits. */
  private static void runWriter(TestNamespace namespace, String pod, String node) {
    String script =
        "trap exit TERM; seq %d | sed 's/^/%s line /'; tail -f /dev/null & wait"
            .formatted(LINES, pod);
    namespace.runPod(
        pod, TestNamespace.onNode(node), "--restart=Never", "--command", "--", "sh", "-c", script);
    Poll.within(60, () -> namespace.kubectl("logs --tail 1", pod).succeeds(" line " + LINES + "$"));
  }

  private static List<String> lines(String pod) {
    return IntStream.rangeClosed(1, LINES).mapToObj(number -> pod + " line " + number).toList();
  }
}
