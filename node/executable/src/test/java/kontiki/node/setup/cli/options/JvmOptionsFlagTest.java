package kontiki.node.setup.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.supervisor.JvmRole;
import kontiki.node.setup.supervisor.ProcessSpec;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

class JvmOptionsFlagTest {
  @TempDir Path directory;

  @Command
  private static final class Up {
    @Mixin ComponentFlags flags = new ComponentFlags();
  }

  private ClusterSpec cluster(int members, ProcessMode mode) {
    return new ClusterSpec("i", "m", directory, members, 1, mode, Optional.empty());
  }

  private static ClusterSpec set(ClusterSpec cluster, String value) {
    return CommandLine.populateCommand(new Up(), "--jvm-options", value).flags.applyTo(cluster);
  }

  private List<ProcessSpec> processes(ClusterSpec cluster) {
    return new ProcessTopology(cluster, PkiDirectory.empty(directory.resolve("pki"))).processes();
  }

  @ParameterizedTest
  @CsvSource({
    "node, SHARED, kn1/node",
    "node, SEPARATE, kn1/kubelet kn1/proxy",
    "etcd, SHARED, store-m1 store-m2 store-m3",
    "control-plane, SHARED, control-plane",
    "control-plane, SEPARATE, apiserver controllers scheduler"
  })
  void optionsPersistAndRestartOnlyTheProcessesOfTheRole(
      String role, ProcessMode mode, String expected) throws IOException {
    ClusterSpec before = cluster(3, mode);
    set(before, role + "=-Xmx600m  -XX:TieredStopAtLevel=1\r\n").write(before.layout().spec());
    ClusterSpec stored = ClusterSpec.read(before.layout().spec()).orElseThrow();

    List<ProcessSpec> old = processes(before);
    List<String> oldHashes = old.stream().map(JvmOptionsFlagTest::settingsHash).toList();
    assertThat(processes(stored))
        .filteredOn(process -> !old.contains(process))
        .allSatisfy(process -> {
          assertThat(process.environment())
              .containsEntry("KONTIKI_JVM_OPTIONS", "-Xmx600m -XX:TieredStopAtLevel=1")
              .containsEntry("KONTIKI_JVM_COMMAND", "./kontiki up --jvm-options " + role);
          assertThat(settingsHash(process)).isNotIn(oldHashes);
        })
        .extracting(ProcessSpec::name)
        .containsExactly(expected.split(" "));
    assertThat(set(stored, role + "-")).isEqualTo(before);
  }

  private static String settingsHash(ProcessSpec process) {
    return process.environment().get("KONTIKI_SETTINGS");
  }

  @Test
  void laterOptionsReplaceThoseOfTheSameRole() {
    ClusterSpec first = set(cluster(1, ProcessMode.SHARED), "supervisor=-Xmx100m -Da=b");
    ClusterSpec second = set(first, "supervisor=-Xmx200m");

    assertThat(JvmRole.SUPERVISOR.options(second)).isEqualTo("-Xmx200m");
    assertThat(JvmRole.NODE.options(second)).isEmpty();
  }

  /** A released launcher uses its own defaults only if the variable is empty. */
  @Test
  void processWithoutUserOptionsGetsAnEmptyVariable() {
    assertThat(processes(cluster(1, ProcessMode.SHARED)).getFirst().environment())
        .containsEntry("KONTIKI_JVM_OPTIONS", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | -Xmx1g                 | ROLE is control-plane, etcd, node or supervisor
          1 | kubelet=-Xmx1g         | ROLE is control-plane, etcd, node or supervisor
          1 | node=                  | ROLE- to remove
          1 | node=-Xmx 1g           | each option starts with '-'
          1 | node=@options          | each option starts with '-'
          1 | node=-Xmx1gb           | Invalid maximum heap size
          1 | node=-Xmx1             | Too small maximum heap
          1 | node=-XX:+NoSuchOption | Unrecognized VM option
          1 | node=-version          | the JVM does not start with '-version'
          1 | etcd=-Xmx1g            | use control-plane=OPTIONS
          0 | control-plane=-Xmx1g   | this host is not a control plane
          """)
  void refusesOptionsThatWouldFailOrHaveNoEffect(int members, String value, String message) {
    assertThatThrownBy(() -> set(cluster(members, ProcessMode.SHARED), value))
        .isInstanceOf(ParameterException.class)
        .hasMessageStartingWith("--jvm-options: ")
        .hasMessageContaining(message);
  }
}
