package kontiki.node.host.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import kontiki.node.host.Main;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProcessMode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the registry commands on a stopped cluster. tests/e2e tests a running one. */
class RegistryCommandTest {
  @TempDir Path directory;
  private ClusterSpec cluster;

  @BeforeEach
  void writeCluster() throws IOException {
    String id = UUID.randomUUID().toString();
    cluster = new ClusterSpec(id, "m", directory, 1, 1, ProcessMode.SHARED, Optional.empty());
    cluster.write(cluster.layout().spec());
  }

  private String run(int exitCode, String arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    String[] words =
        Stream.concat(
                Stream.of(("registry " + arguments).split(" ")),
                Stream.of("--data-dir", directory.toString()))
            .toArray(String[]::new);
    assertThat(Main.run(out, out, words)).as(text.toString()).isEqualTo(exitCode);
    return text.toString();
  }

  private Map<String, String> environment() throws IOException {
    ContainerdSetup.refresh(cluster);
    return ContainerdSetup.environment(cluster.layout(), "kn1");
  }

  /** The first release did not create this directory, and an upgrade does not repeat the setup. */
  @Test
  void refreshProvidesCniPluginsThatConfigurationNames() throws IOException {
    assumeTrue(Files.exists(Path.of("/usr/lib/cni/bridge")), "the CNI plugins are not installed");
    ContainerdSetup.refresh(cluster);
    Path plugins = ContainerdSetup.cniBinDirectory(cluster.layout(), "kn1");
    assertThat(cluster.layout().node("kn1").resolve("containerd.toml"))
        .content()
        .contains(plugins.toString());
    assertThat(plugins.resolve("bridge")).isExecutable();
  }

  @Test
  void onlyCredentialsRestartContainerdAndTheyStayHidden() throws IOException {
    Map<String, String> before = environment();
    run(0, "set --registry-mirror http://one:5000/ --registry-mirror https://two");
    assertThat(environment()).isEqualTo(before);

    Path login = Files.writeString(directory.resolve("login"), "me:secret\r\n");
    assertThat(run(0, "set --registry-credentials two=" + login))
        .contains("http://one:5000 https://two")
        .containsPattern("credentials +two")
        .doesNotContain("secret");
    assertThat(environment()).isNotEqualTo(before);
    Path configuration = cluster.layout().node("kn1").resolve("containerd.toml");
    assertThat(configuration).content().contains("password = \"secret\"\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(configuration)))
        .isEqualTo("rw-------");

    assertThat(run(0, "remove --registry-credentials two --registry-mirror http://one:5000"))
        .contains("https://two")
        .doesNotContain("one:5000", "credentials");
    assertThat(environment()).isEqualTo(before);
  }

  @Test
  void rejectsInvalidInputWithoutStoringIt() {
    assertThat(run(2, "set --registry-mirror http://127.0.0.1:5000")).contains("10.200.0.1");
    assertThat(run(2, "set --insecure-registry 10.0.0.0/8")).contains("CIDR");
    assertThat(run(2, "set --registry-ca host=" + cluster.layout().spec()))
        .contains("no PEM certificate");
    assertThat(run(1, "remove --proxy")).contains("the cluster has no proxy");
    assertThat(run(0, "show")).startsWith("No registry settings");
  }
}
