package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.EtcdJoinState;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.ProgressMarker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatastorePresenceTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "1, 0, false, true",
    "1, 0, true, false",
    "1, 1, true, true",
    "3, 1, true, false",
    "3, 2, true, true"
  })
  void refusesAQuorumOfEmptyMembers(int members, int withData, boolean hasRun, boolean starts)
      throws IOException {
    Optional<Path> kubeconfig = Optional.of(directory.resolve("config")).filter(_ -> hasRun);
    var spec = new ClusterSpec("id", "m", directory, members, 1, ProcessMode.SHARED, kubeconfig);
    for (int member = 1; member <= members; member++) {
      Files.createDirectories(spec.layout().store("m" + member));
      if (member <= withData) {
        create(spec, "m" + member, "db/CURRENT");
      }
    }
    if (starts) {
      assertThatCode(() -> DatastorePresence.check(spec)).doesNotThrowAnyException();
    } else {
      assertThatThrownBy(() -> DatastorePresence.check(spec))
          .hasMessageContainingAll(spec.layout().store("m" + members).toString(), "start empty");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "db/CURRENT, true",
    "db.2/CURRENT, true",
    "raft/log, true",
    "wal/0.wal, true",
    "snapshots/1.db, false",
    "founded, false",
    "db/CURRENT unproven, false"
  })
  void countsOnlyTheDatabaseAndTheLogAsData(String files, boolean starts) throws IOException {
    ClusterSpec spec = startedCluster(1);
    for (String file : List.of(files.split(" "))) {
      create(spec, "m1", file);
    }
    if (starts) {
      DatastorePresence.check(spec);
    } else {
      assertThatThrownBy(() -> DatastorePresence.check(spec)).hasMessageContaining("start empty");
    }
  }

  @Test
  void refusesTheFirstControlPlaneOnceInitHasFinished() throws IOException {
    var network =
        new NetworkSpec(
            "cp1",
            "192.0.2.1",
            "192.0.2.1:6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/16",
            "cluster.local",
            "",
            "");
    ClusterSpec spec =
        ClusterSpec.create(
            directory, 1, 1, ProcessMode.SHARED, network, ExternalTrafficSettings.NONE);
    Files.createDirectories(spec.layout().logs());
    Files.createFile(spec.layout().log(ProcessTopology.CONTROL_PLANE));
    ProgressMarker.SETUP.set(spec.layout());
    DatastorePresence.check(spec);

    ProgressMarker.SETUP.clear(spec.layout());
    assertThatThrownBy(() -> DatastorePresence.check(spec))
        .hasMessageContainingAll("start empty", "backup restore --node cp1");
    DatastorePresence.check(spec.withJoined(new EtcdJoinState("cp1=url", Optional.empty())));
  }

  @Test
  void restartsMembersUnlessTheyCouldFormAnEmptyQuorum() throws IOException {
    ClusterSpec spec = startedCluster(3);
    create(spec, "m1", "db/CURRENT");
    DatastorePresence.checkProcess(spec, process("store-m1"), true);
    DatastorePresence.checkProcess(spec, process("apiserver"), true);
    assertThatThrownBy(() -> DatastorePresence.checkProcess(spec, process("store-m3"), false))
        .hasMessageContaining("start empty");

    create(spec, "m2", "db/CURRENT");
    DatastorePresence.checkProcess(spec, process("store-m3"), true);
  }

  private ClusterSpec startedCluster(int members) {
    Optional<Path> kubeconfig = Optional.of(directory.resolve("config"));
    return new ClusterSpec("id", "m", directory, members, 1, ProcessMode.SHARED, kubeconfig);
  }

  private ProcessSpec process(String name) {
    var component = new SupervisedComponent(name, new HealthProbe.ProcessAlive());
    return new ProcessSpec(
        name, Optional.empty(), List.of(), new TreeMap<>(), directory, List.of(component));
  }

  private static void create(ClusterSpec spec, String member, String name) throws IOException {
    Path file = spec.layout().store(member).resolve("member").resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.createFile(file);
  }
}
