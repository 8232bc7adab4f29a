package kontiki.node.setup.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import kontiki.base.Release;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.KubeletConfigDirectory;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  void kubeletSettingsThatDoNotFitTheHostStopUpgrade() throws IOException {
    SavedSettingsCheck.require(cluster("kubelet", "topology-manager-policy=best-effort"));
    ClusterSpec cluster = cluster("kubelet", "cpu-manager-policy=static", "reserved-cpus=9999");
    assertThatThrownBy(() -> SavedSettingsCheck.require(cluster))
        .hasMessageContainingAll("nothing was restarted", "must list only online CPUs");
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

  /** Every host gets the request without a node first, and then its own. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hostReportsItsSettingsToUpgradeCluster(boolean isItsTurn) throws Exception {
    String node = "n1";
    var network =
        new NetworkSpec(
            node,
            "192.0.2.2",
            "192.0.2.1:6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/16",
            "cluster.local");
    var worker =
        new ClusterSpec(
            "i",
            "m",
            directory,
            0,
            1,
            ProcessMode.SHARED,
            Optional.empty(),
            network,
            ExternalTrafficSettings.NONE);
    ClusterSpec cluster =
        worker.withArguments(worker.arguments().with("kubelet", List.of("no-such-flag=1")));
    try (var api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)))) {
      api.resource(Node.class)
          .create(new NodeBuilder().withNewMetadata().withName(node).endMetadata().build());
      api.resource(ConfigMap.class)
          .inNamespace("kube-system")
          .create(
              new ConfigMapBuilder()
                  .withNewMetadata()
                  .withName("kontiki-upgrade")
                  .endMetadata()
                  .addToData("id", "1")
                  .addToData("release", Release.current().toString())
                  .addToData("node", isItsTurn ? node : "")
                  .build());
      UpgradeClusterCommand.Respond.responder(cluster, new PrintWriter(Writer.nullWriter()))
          .run(api);
      assertThat(
              api.resource(Node.class)
                  .get(node)
                  .getMetadata()
                  .getAnnotations()
                  .get("kontiki.io/upgrade"))
          .startsWith("1 FAILED nothing was restarted")
          .contains("--no-such-flag");
    }
  }
}
