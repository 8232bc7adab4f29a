package kontiki.node.kubelet.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import kontiki.node.cri.CriContract;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.PodSandboxConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs the CRI contract tests against a real containerd. */
class ContainerdContractTest extends CriContract {
  private static ContainerdNode node;

  @BeforeAll
  static void startNode() throws Exception {
    String missing = ContainerdNode.missingPrerequisite();
    assumeTrue(missing.isEmpty(), "no containerd can be run here: " + missing);
    node = ContainerdNode.start();
  }

  @AfterAll
  static void stopNode() throws Exception {
    if (node != null) {
      node.close();
    }
  }

  @Override
  protected CriRuntime runtime() {
    return node.client();
  }

  @Override
  protected String image() {
    return "docker.io/kontiki/kubia:latest";
  }

  @Override
  protected String logDirectory() {
    return node.directory().resolve("logs").toString();
  }

  @Override
  protected String cgroupParent() {
    return node.cgroupRoot();
  }

  @Test
  void verboseStatusReportsSecurityModules() {
    assertThat(runtime().status(true).getInfoOrThrow("config"))
        .contains("\"disableApparmor\":true", "\"enableSelinux\":false");
  }

  @Test
  void limitsExecOutput() {
    PodSandboxConfig config = sandbox("talkative", 0);
    String id =
        runtime()
            .createContainer(
                runtime().runPodSandbox(config, ""), container("c", "exec sleep 1000"), config);
    runtime().startContainer(id);

    assertThat(
            runtime()
                .execSync(id, List.of("sh", "-c", "yes | head -c 1000000"), 20)
                .getStdout()
                .size())
        .isEqualTo(1_000_000);
    assertThatThrownBy(
            () -> runtime().execSync(id, List.of("sh", "-c", "yes | head -c 2000000"), 20))
        .isInstanceOf(CriException.class)
        .hasMessageContaining("exceeds maximum size");
  }
}
