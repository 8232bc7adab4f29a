package kontiki.node.setup.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeletConfigDirectory;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedSettingsCheckTest {
  @TempDir Path directory;

  private ClusterSpec cluster(String component, String... flags) {
    var spec = new ClusterSpec("i", "m", directory, 1, 1, ProcessMode.SEPARATE, Optional.empty());
    return spec.withArguments(spec.arguments().with(component, List.of(flags)));
  }

  @Test
  void kubeletFieldStopsUpgradeUnlessSkipped() throws IOException {
    ClusterSpec cluster = cluster("kubelet");
    SavedSettingsCheck.require(cluster);
    new KubeletConfigDirectory(cluster, "kn1")
        .saveKubeadmConfig(KubeletConfigDirectory.document(JsonObject.of("enableServer", false)));
    assertThatThrownBy(() -> SavedSettingsCheck.require(cluster))
        .hasMessageContainingAll("nothing was restarted", "--skip-setting=enableServer");
    SavedSettingsCheck.require(cluster("kubelet", "skip-setting=enableServer"));
  }

  @Test
  void fileOfApiServerStopsUpgrade() throws IOException {
    Path policy =
        Files.writeString(
            directory.resolve("audit.yaml"),
            "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None, user: [a]}]}");
    ClusterSpec cluster = cluster("apiserver", "audit-policy-file=" + policy, "audit-log-path=-");
    assertThatThrownBy(() -> SavedSettingsCheck.require(cluster))
        .hasMessageContainingAll("nothing was restarted", policy.toString(), "user");
  }
}
