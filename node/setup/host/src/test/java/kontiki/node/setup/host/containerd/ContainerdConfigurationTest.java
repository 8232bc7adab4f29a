package kontiki.node.setup.host.containerd;

import static kontiki.node.setup.host.containerd.ContainerdConfiguration.CRI;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.setup.host.packages.ContainerdHostFeatures;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests containerd's generated configuration. Drop-ins that need a real containerd are tested in
 * tests/e2e.
 */
class ContainerdConfigurationTest {
  @TempDir Path root;

  private void put(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }

  private JsonObject configuration() throws IOException {
    return ContainerdConfiguration.of(
        new ClusterDataDirLayout(root), "kn1", ContainerdHostFeatures.of(root), JsonObject.of());
  }

  @Test
  void appArmorNeedsTheKernelAndTheParser() throws IOException {
    put("sys/kernel/security/apparmor/profiles", "");
    put("sys/module/apparmor/parameters/enabled", "Y\n");
    assertThat(configuration().at("plugins", CRI, "disable_apparmor")).isEqualTo(true);
    put("sbin/apparmor_parser", "");
    assertThat(configuration().at("plugins", CRI, "disable_apparmor")).isEqualTo(false);
    put("sys/module/apparmor/parameters/enabled", "N\n");
    assertThat(configuration().at("plugins", CRI, "disable_apparmor")).isEqualTo(true);
  }

  @Test
  void seLinuxFollowsTheHost() throws IOException {
    assertThat(configuration().at("plugins", CRI, "enable_selinux")).isEqualTo(false);
    put("sys/fs/selinux/enforce", "0");
    assertThat(configuration().at("plugins", CRI, "enable_selinux")).isEqualTo(true);
  }

  @ParameterizedTest
  @CsvSource({
    "000001ffffffffff, 0 0 4294967295, -999",
    "000001fffeffffff, 0 0 4294967295, 0",
    "000001ffffffffff, 0 100000 65536, 0"
  })
  void lowersOomScoreOnlyWhenAllowed(String capabilities, String users, long score)
      throws IOException {
    put("proc/self/status", "Name:\tjava\nCapEff:\t" + capabilities + "\n");
    put("proc/self/uid_map", "    " + users + "\n");
    assertThat(configuration().integer("oom_score")).isEqualTo(score);
    assertThat(configuration().at("plugins", CRI, "restrict_oom_score_adj")).isEqualTo(score == 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[unclosed | invalid TOML in line 2",
        "version = 3 | use version 2",
        "root = \"/elsewhere\" | remove root",
        "plugins.\"io.containerd.grpc.v1.cri\".sandbox_image = \"x\" | remove sandbox_image"
      })
  void reportsAndIgnoresRejectedDropIn(String line, String reason) throws IOException {
    String name = "node-settings/containerd.conf.d/mine.toml";
    put(name, "\uFEFF# saved on Windows\r\n" + line);
    ContainerdDropIns dropIns = new ContainerdDropIns(new ClusterDataDirLayout(root), "kn1");
    assertThatThrownBy(() -> dropIns.applyTo(configuration()), "on a new node")
        .hasMessageContaining(name + ": " + reason);
    put(name, "");
    var _ = dropIns.applyTo(configuration());
    put(name, "\uFEFF# saved on Windows\r\n" + line);
    assertThat(dropIns.applyTo(configuration())).isEqualTo(configuration());
    assertThat(dropIns.error().orElseThrow()).contains(name + ": " + reason);

    put(name, "version = 2\r\n");
    assertThat(dropIns.applyTo(configuration())).isEqualTo(configuration());
    assertThat(dropIns.error()).isEmpty();
  }
}
