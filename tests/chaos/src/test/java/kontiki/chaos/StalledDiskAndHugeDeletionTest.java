package kontiki.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.cluster.FaultyDisk;
import kontiki.chaos.cluster.ProcessCluster;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.workload.ChaosWorkloadSettings;
import kontiki.chaos.workload.RegisterWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Kontiki's datastore survives these faults with a small heap. Each fault checks its outcome. */
@Tag("long")
class StalledDiskAndHugeDeletionTest {
  private static final long SEED = Long.getLong("seed", 1);

  /** The first fault starts within four seconds, and runs to its end. */
  private static final Duration TIME = Duration.ofSeconds(6);

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(names = {"STALLED_DISK_LEADER", "FULL_DISK_LEADER", "HUGE_DELETE"})
  void survives(FaultKind fault) throws Exception {
    assumeTrue(
        !fault.needs(FaultKind.Requirement.DISKS) || FaultyDisk.unsupportedReason().isEmpty(),
        "no disk can be made to fail here");
    var command =
        StoreMemberMain.command(directory).stream()
            .map(word -> word.startsWith("-Xmx") ? "-Xmx128m" : word)
            .toList();
    var plan =
        new ChaosRun.Plan(
            SEED, TIME, List.of(fault), Duration.ZERO, directory.resolve("history.jsonl"));
    var output = new StringWriter();
    System.out.println("seed " + SEED);
    try (var cluster = ProcessCluster.start(directory, command, 3, Set.of(fault))) {
      var workload = new RegisterWorkload(ChaosWorkloadSettings.DEFAULT, SEED);
      // The share of acknowledged calls depends on the host's load.
      assertThat(new ChaosRun(plan, new PrintWriter(output)).run(cluster, workload))
          .as("%s", output)
          .filteredOn(verdict -> !verdict.checker().equals("work"))
          .isNotEmpty()
          .allMatch(CheckerVerdict.Valid.class::isInstance);
    }
    assertThat(output.toString()).contains(fault.flag());
  }
}
