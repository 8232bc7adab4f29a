package kontiki.integration.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import kontiki.base.files.DurableFiles;
import kontiki.orchestrator.objects.volume.VolumeMove;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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
