package kontiki.integration.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.move.MoveRefusedException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.MoveReport.State;
import kontiki.orchestrator.objects.volume.VolumeMove;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the promises of moves on generated histories. {@code -Dmove.histories=N} runs more. */
class MoveSimulationTest {
  private static final int MAX_HISTORIES_FOR_A_FAULT = 1000;

  private final long seed = Long.getLong("seed", 1);

  /** The code syncs some files itself, which in memory takes no time. */
  private static MoveHistory run(long seed, Set<PlantedFault> planted) throws IOException {
    Path directory = Files.createTempDirectory(Path.of("/dev/shm"), "move-");
    try {
      MoveHistory history = new MoveHistory(seed, directory, planted);
      history.run();
      return history;
    } catch (AssertionError broken) {
      throw new AssertionError("history " + seed + ": " + broken.getMessage(), broken);
    } finally {
      DurableFiles.deleteTree(directory);
    }
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void exactlyOneCopyIsTheVolume() throws IOException {
    int histories = Integer.getInteger("move.histories", 150);
    int moves = 0;
    Set<VolumeMove.Phase> interrupted = EnumSet.noneOf(VolumeMove.Phase.class);
    for (int i = 0; i < histories; i++) {
      MoveHistory history = run(seed + i, Set.of());
      moves += history.completedMoves();
      interrupted.addAll(history.interruptedPhases());
    }
    System.out.printf("seed %d: %d histories, %d volumes moved%n", seed, histories, moves);
    assertThat(moves).isGreaterThan(histories);
    assertThat(interrupted).containsExactly(VolumeMove.Phase.values());
  }

  /** The generated histories are unlikely to have this order of events. */
  @Test
  void theLastPassWaitsForAPodThatMountedTheVolumeJustBeforeTheRename(@TempDir Path directory)
      throws IOException {
    MoveHistory cluster = new MoveHistory(seed, directory, Set.of());
    Resource<PersistentVolume> volumes = cluster.client().resource(PersistentVolume.class);
    String handle = "pvc-00000001";
    VolumeMove move =
        VolumeMove.start("n0", "n1", List.of(handle), new Random(seed))
            .with(VolumeMove.Phase.STOPPING, "");
    var _ = volumes.update(move.writeTo(volumes.get(handle)));
    SimulatedNode oldNode = cluster.node("n0");
    SimulatedNode.AgentCall<State> sync = agent -> agent.sync(handle, "").state();
    SimulatedNode.AgentCall<Path> lastPass =
        agent -> agent.directoryToSend(handle, move.id(), "n1", true);
    assertThat(oldNode.call(sync)).isEqualTo(State.DONE);
    assertThat(oldNode.disks.resolve(handle)).doesNotExist();

    oldNode.inUse.add(handle);
    assertThat(oldNode.call(sync)).isEqualTo(State.WORKING);
    assertThatThrownBy(() -> oldNode.call(lastPass)).isInstanceOf(MoveRefusedException.class);

    oldNode.inUse.clear();
    assertThat(oldNode.call(sync)).isEqualTo(State.DONE);
    assertThat(oldNode.call(lastPass).resolve(SimulatedNode.FILE)).hasContent("0");
  }

  @ParameterizedTest
  @EnumSource
  void findsAPlantedFault(PlantedFault fault) {
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < MAX_HISTORIES_FOR_A_FAULT; i++) {
                var _ = run(seed + i, Set.of(fault));
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageMatching("(?s)history \\d+: .*(the data on|what a pod finds|pods can mount).*");
  }
}
