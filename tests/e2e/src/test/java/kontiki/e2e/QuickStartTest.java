package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the commands of the README's quick start on a host with systemd and cgroup v2, with the
 * image and port that the README gives for a host without internet access.
 */
@Tag("long")
class QuickStartTest {
  private static final Duration SCRIPT_TIMEOUT = Duration.ofMinutes(15);

  private static final boolean IS_HARDENED = "1".equals(System.getenv("HARDENED"));
  private static final String LIMITED_POD =
      """
      ./kontiki ctl apply -f - <<'YAML'
      apiVersion: v1
      kind: Pod
      metadata: {name: limited}
      spec:
        containers: [{name: main, image: kontiki/kubia, resources: {limits: {memory: 64Mi}}}]
      YAML
      ./kontiki ctl wait --for condition=Ready pod/limited --timeout 600s
      ./kontiki ctl exec limited -- cat /sys/fs/cgroup/memory.max
      """;

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  private Host host;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES) // it may have to build the guest's kernel
  void theQuickStartWorksWithSystemdAndCgroupV2() throws IOException {
    List<String> blocks = quickStartBlocks();
    assertThat(LocalCommands.ROOT.resolve("node/distribution/target/kontiki/run/args"))
        .as("the build, which a guest cannot make: run mvn package")
        .exists();
    host = testbed.addHost("laptop");
    host.run("cat", "/proc/1/comm").succeeds("^systemd$");
    host.run("stat", "-f", "-c", "%T", "/sys/fs/cgroup").succeeds("^cgroup2fs$");

    testbed.step("the quick start serves a page through a NodePort");
    runInCheckout(
            offlineStart().replace("up --yes", IS_HARDENED ? "up --yes --hardened" : "up --yes"))
        .succeeds("You've hit web-");

    if (IS_HARDENED) {
      runInCheckout("./kontiki cis").succeeds(" 0 fail$");
    }

    testbed.step("a pod's memory limit is its memory.max");
    runInCheckout(LIMITED_POD).succeeds("^" + (64 << 20) + "$");
    assertThat(host.exists("/sys/fs/cgroup/kontiki")).isTrue();

    testbed.step("the last command asks, and then removes the cluster");
    runInCheckout(blocks.getLast()).fails("the datastore, with all API objects +\\d");
    runInCheckout(blocks.getLast().strip() + " --yes").succeeds("The cluster is removed");
    assertThat(host.exists("/sys/fs/cgroup/kontiki")).isFalse();
  }

  /** Returns the commands that start a cluster and serve a page. */
  static String offlineStart() throws IOException {
    return quickStartBlocks()
        .getFirst()
        .replace("--image nginx", "--image kontiki/kubia")
        .replace("--port 80\n", "--port 8080\n");
  }

  /** Returns the commands that start the cluster, and those that delete it. */
  static List<String> quickStartBlocks() throws IOException {
    String readme = Files.readString(LocalCommands.ROOT.resolve("README.md"));
    assertThat(readme).contains("\n## Quick start\n");
    String section = readme.split("\n## Quick start\n", 2)[1].split("\n## ", 2)[0];
    assertThat(section).contains("`kontiki/kubia` and port 8080");
    List<String> blocks =
        Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
            .matcher(section)
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(blocks).as("the blocks that start and delete the cluster").hasSize(2);
    return blocks;
  }

  private Result runInCheckout(String script) {
    String directory = "--chdir=" + LocalCommands.ROOT;
    return host.run(SCRIPT_TIMEOUT, "", List.of("env", directory, "bash", "-exc", script));
  }
}
