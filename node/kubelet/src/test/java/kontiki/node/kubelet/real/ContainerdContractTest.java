package kontiki.node.kubelet.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.node.cri.CniResults;
import kontiki.node.cri.CriContract;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.cri.pb.PodSandboxState;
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

  /** A full disk or a power loss leaves such a file. */
  @Test
  void stopsSandboxWhoseCniResultIsEmpty() throws IOException {
    String id = runtime().runPodSandbox(sandbox("torn", 0), "");
    int emptied = 0;
    try (var results = Files.newDirectoryStream(CniResults.DIRECTORY, "*-" + id + "-eth0")) {
      for (Path result : results) {
        Files.writeString(result, "");
        emptied++;
      }
    }
    assertThat(emptied).isOne();

    runtime().stopPodSandbox(id);
    assertThat(runtime().podSandboxStatus(id).getState())
        .isEqualTo(PodSandboxState.SANDBOX_NOTREADY);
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
