package kontiki.node.host.bringup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.JoinedStore;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.Processes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClustersTest {

  @TempDir private Path folder;

  private ClusterSpec spec(String machine, Path where) {
    return new ClusterSpec(
        "id", machine, where, 3, 2, Processes.SEPARATE, Optional.of(Path.of("/h/.kube/config")));
  }

  @Test
  void aDescriptionIsReadAsItWasWritten() throws IOException {
    ClusterSpec spec = spec("m", folder);
    spec.write(new Layout(folder).spec());
    assertThat(ClusterSpec.read(new Layout(folder).spec())).contains(spec);
  }

  @Test
  void aMemberRemembersHowItJoined() throws IOException {
    ClusterSpec spec = spec("m", folder).withJoined(new JoinedStore("a=b", Optional.of("c")));
    spec.write(new Layout(folder).spec());
    assertThat(ClusterSpec.read(new Layout(folder).spec())).contains(spec);
  }

  /** A spec written by a release of {@code up} that had no shared processes. */
  @Test
  void anOlderDescriptionHasChosenNothing() throws IOException {
    Path file = new Layout(folder).spec();
    Files.writeString(
        file,
        """
        {"id": "i", "machine": "m", "dataDirectory": "/var/lib/kontiki", "members": 1, "nodes": 1}
        """);
    ClusterSpec spec = ClusterSpec.read(file).orElseThrow();
    assertThat(spec.processes()).isEqualTo(Processes.UNCHOSEN);
    spec.write(file);
    assertThat(file).content().doesNotContain("processes");
  }

  @Test
  void anEmptyFolderAndOnesOwnAreTaken() throws IOException {
    assertThatCode(() -> Clusters.checkFolder(folder.resolve("new"))).doesNotThrowAnyException();
    assertThatCode(() -> Clusters.checkFolder(folder)).doesNotThrowAnyException();
    Files.createDirectories(folder.resolve("nodes/kn1/lost+found"));
    assertThatCode(() -> Clusters.checkFolder(folder)).doesNotThrowAnyException();
    spec(ClusterSpec.thisMachine(), folder).write(new Layout(folder).spec());
    assertThatCode(() -> Clusters.checkFolder(folder)).doesNotThrowAnyException();
  }

  /** The state that {@code kontiki pki import} leaves for {@code init}. */
  @Test
  void certificatesMayBeThereBefore() throws IOException {
    Files.createDirectories(folder.resolve("pki/apiserver"));
    Path authority = Files.writeString(folder.resolve("pki/apiserver/ca.crt"), "one's own");
    assertThatCode(() -> Clusters.checkFolder(folder)).doesNotThrowAnyException();
    Files.move(authority, folder.resolve("ca.crt"));
    assertThatThrownBy(() -> Clusters.checkFolder(folder)).hasMessageContaining("is not empty");
  }

  @Test
  void aFolderOfSomethingElseIsRefusedAndUntouched() throws IOException {
    Path precious = Files.writeString(folder.resolve("thesis.txt"), "precious");
    assertThatThrownBy(() -> Clusters.checkFolder(folder))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is not a Kontiki data directory");
    assertThat(precious).hasContent("precious");
    assertThatThrownBy(() -> Clusters.checkFolder(precious))
        .hasMessageContaining("not a directory");
  }

  @Test
  void aClusterOfAnotherMachineOrPlaceIsRefused() throws IOException {
    spec("another-machine", folder).write(new Layout(folder).spec());
    assertThatThrownBy(() -> Clusters.checkFolder(folder)).hasMessageContaining("another host");
    spec(ClusterSpec.thisMachine(), Path.of("/elsewhere")).write(new Layout(folder).spec());
    assertThatThrownBy(() -> Clusters.checkFolder(folder)).hasMessageContaining("/elsewhere");
  }

  @Test
  void aBrokenDescriptionIsAnErrorWithTheFile() throws IOException {
    Files.writeString(new Layout(folder).spec(), "{\"id\": \"x\"}");
    assertThatThrownBy(() -> Clusters.checkFolder(folder))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cluster.json is not a valid cluster spec: missing field machine");
  }

  @Test
  void aClusterThatLivesElsewhereIsNotTouched() throws IOException {
    Optional<ClusterSpec> running = Optional.of(spec("m", folder));
    assertThatCode(() -> Clusters.checkOnlyHere(folder, running)).doesNotThrowAnyException();
    assertThatCode(() -> Clusters.checkOnlyHere(folder, Optional.empty()))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> Clusters.checkOnlyHere(folder.resolve("other"), running))
        .hasMessageContaining("is in " + folder + ", not in " + folder.resolve("other"))
        .hasMessageContaining("'./kontiki down --data-dir " + folder + "' removes it");
  }
}
