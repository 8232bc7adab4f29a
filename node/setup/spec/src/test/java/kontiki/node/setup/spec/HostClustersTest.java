package kontiki.node.setup.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostClustersTest {
  @TempDir private Path directory;
  private HostClusters host;

  @BeforeEach
  void createHost() throws IOException {
    Path run = Files.createDirectory(directory.resolve("run"));
    host = new HostClusters(run.resolve("cluster.json"), directory.resolve("kontiki"));
  }

  private ClusterSpec spec(String name, int number, String path) throws IOException {
    return spec(IpFamilyMode.DUAL.network().inSlot(new ClusterSlot(name, number)), path);
  }

  private ClusterSpec spec(NetworkSpec network, String path) throws IOException {
    return ClusterSpec.create(
        directory.resolve(path),
        1,
        1,
        ProcessMode.SHARED,
        network,
        ExternalTrafficSettings.development(network));
  }

  private static ClusterSpec save(ClusterSpec spec) throws IOException {
    Files.createDirectories(spec.dataDirectory());
    spec.write(spec.layout().spec());
    return spec;
  }

  private ClusterSpec start(ClusterSpec spec) throws IOException {
    save(spec).write(host.activeSpec(spec.slot()));
    return spec;
  }

  @Test
  void listsActiveAndStoppedClustersDespiteADamagedOne() throws IOException {
    ClusterSpec east = start(spec("east", 2, "elsewhere"));
    ClusterSpec unnamed = start(spec("", 0, "kontiki"));
    ClusterSpec west = save(spec("west", 1, "kontiki-clusters/west"));
    Files.writeString(save(spec("bad", 3, "kontiki-clusters/bad")).layout().spec(), "{");

    assertThat(host.active()).containsExactly(unnamed, east);
    assertThat(host.stopped()).containsExactly(west);
    assertThat(host.dataDirectory("east", null)).isEqualTo(east.dataDirectory());
    assertThat(host.dataDirectory("west", null)).isEqualTo(west.dataDirectory());
    host.checkCanStart(west);
    host.checkCanStart(east);
  }

  @Test
  void nameAndDirectoryMustSelectTheSameCluster() throws IOException {
    start(spec("east", 1, "elsewhere"));
    save(spec("", 0, "kontiki"));
    assertThatThrownBy(() -> host.dataDirectory("east", directory.resolve("new")))
        .hasMessageContaining("omit --data-dir");
    assertThatThrownBy(() -> host.dataDirectory("west", host.defaultRoot()))
        .hasMessageContaining("belongs to the default cluster");
  }

  @ParameterizedTest
  @CsvSource({
    "west, 1, new, same CIDRs and ports",
    "east, 2, new, same name",
    "west, 2, elsewhere/west, would be deleted",
    "'', 0, elsewhere/default, would be deleted",
    "west, 2, kontiki/west, would be deleted"
  })
  void refusesAClusterThatConflicts(String name, int number, String path, String message)
      throws IOException {
    start(spec("east", 1, "elsewhere"));
    assertThatThrownBy(() -> host.checkCanStart(spec(name, number, path)))
        .hasMessageContaining(message);
  }

  @Test
  void hostNodeExcludesNamedClusters() throws IOException {
    NetworkSpec network =
        new NetworkSpec(
            "alpha",
            "192.0.2.1",
            "192.0.2.1:6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/12",
            "cluster.local");
    start(spec(network, "kontiki"));
    assertThatThrownBy(() -> host.checkCanStart(spec("east", 1, "new")))
        .hasMessageContaining("cannot share its host");
  }

  @Test
  void refusesADirectoryInsideAStoppedCluster() throws IOException {
    Files.createDirectories(save(spec("east", 1, "custom")).layout().pki());
    assertThatThrownBy(() -> host.checkCanStart(spec("west", 2, "custom/west")))
        .hasMessageContaining("would be deleted with the cluster in");
  }
}
