package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.base.files.DurableFiles;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.EtcdJoinState;
import kontiki.node.setup.spec.ProcessMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterLocatorTest {

  @TempDir private Path directory;

  private ClusterSpec spec(String machine, Path where) {
    return new ClusterSpec(
        "id", machine, where, 3, 2, ProcessMode.SEPARATE, Optional.of(Path.of("/h/.kube/config")));
  }

  @Test
  void roundTripsSpec() throws IOException {
    ClusterSpec spec = spec("m", directory);
    spec.write(new ClusterDataDirLayout(directory).spec());
    assertThat(ClusterSpec.read(new ClusterDataDirLayout(directory).spec())).contains(spec);
  }

  @Test
  void specRemembersJoinedMember() throws IOException {
    ClusterSpec spec = spec("m", directory).withJoined(new EtcdJoinState("a=b", Optional.of("c")));
    spec.write(new ClusterDataDirLayout(directory).spec());
    assertThat(ClusterSpec.read(new ClusterDataDirLayout(directory).spec())).contains(spec);
  }

  /** A spec written by a release of {@code up} that had no shared processes. */
  @Test
  void oldSpecUsesDefaults() throws IOException {
    Path file = new ClusterDataDirLayout(directory).spec();
    Files.writeString(
        file,
        """
        {"id": "i", "machine": "m", "dataDirectory": "/var/lib/kontiki", "members": 1, "nodes": 1}
        """);
    ClusterSpec spec = ClusterSpec.read(file).orElseThrow();
    assertThat(spec.processes()).isEqualTo(ProcessMode.UNSPECIFIED);
    spec.write(file);
    assertThat(file).content().doesNotContain("processes");
  }

  @Test
  void acceptsEmptyOrOwnDirectory() throws IOException {
    assertThatCode(() -> ClusterLocator.checkDataDirectory(directory.resolve("new")))
        .doesNotThrowAnyException();
    assertThatCode(() -> ClusterLocator.checkDataDirectory(directory)).doesNotThrowAnyException();
    Files.createDirectories(directory.resolve("nodes/kn1/lost+found"));
    assertThatCode(() -> ClusterLocator.checkDataDirectory(directory)).doesNotThrowAnyException();
    spec(ClusterSpec.localMachineId(), directory).write(new ClusterDataDirLayout(directory).spec());
    assertThatCode(() -> ClusterLocator.checkDataDirectory(directory)).doesNotThrowAnyException();
  }

  /** The state that {@code kontiki pki import} leaves for {@code init}. */
  @Test
  void acceptsDirectoryWithImportedCertificates() throws IOException {
    Files.createDirectories(directory.resolve("pki/apiserver"));
    Path ca = Files.writeString(directory.resolve("pki/apiserver/ca.crt"), "one's own");
    assertThatCode(() -> ClusterLocator.checkDataDirectory(directory)).doesNotThrowAnyException();
    Files.move(ca, directory.resolve("ca.crt"));
    assertThatThrownBy(() -> ClusterLocator.checkDataDirectory(directory))
        .hasMessageContaining("is not empty");
  }

  @Test
  void rejectsUnrelatedDirectoryWithoutChangingIt() throws IOException {
    Path precious = Files.writeString(directory.resolve("thesis.txt"), "precious");
    assertThatThrownBy(() -> ClusterLocator.checkDataDirectory(directory))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is not a Kontiki data directory");
    assertThat(precious).hasContent("precious");
    assertThatThrownBy(() -> ClusterLocator.checkDataDirectory(precious))
        .hasMessageContaining("not a directory");
  }

  @Test
  void rejectsClusterFromOtherHostOrPath() throws IOException {
    spec("another-machine", directory).write(new ClusterDataDirLayout(directory).spec());
    assertThatThrownBy(() -> ClusterLocator.checkDataDirectory(directory))
        .hasMessageContaining("another host");
    spec(ClusterSpec.localMachineId(), Path.of("/elsewhere"))
        .write(new ClusterDataDirLayout(directory).spec());
    assertThatThrownBy(() -> ClusterLocator.checkDataDirectory(directory))
        .hasMessageContaining("/elsewhere");
  }

  @Test
  void corruptSpecErrorNamesFile() throws IOException {
    Files.writeString(new ClusterDataDirLayout(directory).spec(), "{\"id\": \"x\"}");
    assertThatThrownBy(() -> ClusterLocator.checkDataDirectory(directory))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cluster.json is not a valid cluster spec: missing field machine");
  }

  @Test
  void leavesClusterInOtherDirectoryUntouched() throws IOException {
    Optional<ClusterSpec> running = Optional.of(spec("m", directory));
    assertThatCode(() -> ClusterLocator.checkNoOtherCluster(directory, running))
        .doesNotThrowAnyException();
    assertThatCode(() -> ClusterLocator.checkNoOtherCluster(directory, Optional.empty()))
        .doesNotThrowAnyException();
    assertThatThrownBy(
            () -> ClusterLocator.checkNoOtherCluster(directory.resolve("other"), running))
        .hasMessageContaining("is in " + directory + ", not in " + directory.resolve("other"))
        .hasMessageContaining("'./kontiki down --keep-data' stops it");
  }

  @Test
  void anInterruptedTeardownKeepsItsClusterSelected(@TempDir Path data) throws IOException {
    var stopped =
        new ClusterSpec("interrupted", "m", data, 1, 1, ProcessMode.SHARED, Optional.empty());
    stopped.write(stopped.layout().spec());
    assertThat(ClusterLocator.defaultDirectory(Optional.of(stopped))).isEqualTo(data);

    Files.move(stopped.layout().spec(), stopped.layout().removedSpec());
    assertThat(ClusterLocator.defaultDirectory(Optional.of(stopped))).isEqualTo(data);
    assertThat(ClusterLocator.defaultDirectory(Optional.empty()))
        .isEqualTo(ClusterDataDirLayout.DEFAULT_ROOT);
  }

  @Test
  void aPartlyWrittenFirstSpecDoesNotMakeADirectoryForeign(@TempDir Path data) throws IOException {
    Files.writeString(DurableFiles.temporary(new ClusterDataDirLayout(data).spec()), "{");
    assertThatCode(() -> ClusterLocator.checkDataDirectory(data)).doesNotThrowAnyException();
  }
}
