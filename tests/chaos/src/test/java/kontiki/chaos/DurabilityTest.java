package kontiki.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.cluster.FaultyDisk;
import kontiki.chaos.cluster.ProcessCluster;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.fault.InvariantViolationException;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.workload.ChaosWorkloadSettings;
import kontiki.chaos.workload.RegisterWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests Kontiki's store with disks that lose unsynced data and with corrupt files. */
@Tag("long")
class DurabilityTest {
  private static final long SEED = Long.getLong("seed", 5);
  private static final int MEMBERS = Integer.getInteger("members", 3);
  private static final long ENOUGH = 10;
  private static final int LINES = 200;
  private static final Duration TIME = Duration.ofSeconds(45);
  private static final Duration SHORT = Duration.ofSeconds(40);

  @TempDir Path directory;

  @Test
  void keepsAcknowledgedWritesAcrossDiskFaultsAndPowerCuts() throws Exception {
    String refusal = FaultyDisk.unsupportedReason().orElse("");
    assumeTrue(refusal.isEmpty(), () -> "no power can be cut here: " + refusal);
    assertSurvives(TIME, FaultKind.POWER_CUT, FaultKind.DISK_ERROR);
  }

  @Test
  void survivesFailpointKillsAndRejectsCorruptLog() throws Exception {
    assertSurvives(
        TIME,
        FaultKind.FAILPOINT,
        FaultKind.FLIPPED_BIT,
        FaultKind.TORN_LOG,
        FaultKind.PANIC,
        FaultKind.DEFRAGMENT);
  }

  @Test
  void laggingMemberCatchesUpFromSnapshot() throws Exception {
    assertSurvives(SHORT, FaultKind.OUTRUN);
  }

  @Test
  void replacesMembersAndRotatesCasUnderLoad() throws Exception {
    assertSurvives(SHORT, FaultKind.REPLACE, FaultKind.ROTATE_AUTHORITIES);
  }

  /** Each fault runs to its end, and the first one starts within five seconds. */
  @ParameterizedTest
  @EnumSource(names = {"REPLACE_3", "RESIZE", "FORCE_NEW_CLUSTER", "TERMINATE_LEADER"})
  void survivesMembershipFaultUnderLoad(FaultKind fault) throws Exception {
    assertSurvives(Duration.ofSeconds(10), fault);
  }

  private void assertSurvives(Duration time, FaultKind... faults)
      throws IOException, InterruptedException {
    StringWriter output = new StringWriter();
    ChaosRun.Plan plan =
        new ChaosRun.Plan(
            SEED, time, List.of(faults), Duration.ZERO, directory.resolve("history.jsonl"));
    List<CheckerVerdict> verdicts;
    long acknowledged;
    try (ProcessCluster cluster =
        ProcessCluster.start(
            directory, StoreMemberMain.command(directory), MEMBERS, Set.of(faults))) {
      RegisterWorkload workload = new RegisterWorkload(ChaosWorkloadSettings.DEFAULT, plan.seed());
      verdicts = new ChaosRun(plan, new PrintWriter(output)).run(cluster, workload);
      acknowledged = workload.progress().ok();
    } catch (InvariantViolationException failure) {
      throw new AssertionError(output + logTails(), failure);
    }
    System.out.println("seed " + SEED + "\n" + output);
    verdicts.forEach(System.out::println);
    // The share of acknowledged calls depends on how long members take to start.
    assertThat(verdicts)
        .as("%s", output)
        .filteredOn(verdict -> !verdict.checker().equals("work"))
        .hasSize(4)
        .allMatch(CheckerVerdict.Valid.class::isInstance);
    assertThat(acknowledged).as("%s", output).isGreaterThan(ENOUGH);
    assertThat(HistoryFile.read(plan.history()).events())
        .as("a fault was injected, and its end was recorded")
        .filteredOn(HistoryEvent.Faulted.class::isInstance)
        .hasSizeGreaterThan(1);
  }

  /** Returns the end of the member logs, which are deleted with the test directory. */
  private String logTails() throws IOException {
    StringBuilder words = new StringBuilder();
    for (int member = 1; member <= MEMBERS; member++) {
      List<String> lines =
          Files.readAllLines(directory.resolve("m" + member + ".log")).stream()
              .filter(line -> !line.contains("request took too long"))
              .toList();
      words.append("\nm").append(member).append(":\n");
      lines.stream()
          .skip(Math.max(0, lines.size() - LINES))
          .forEach(line -> words.append(line).append('\n'));
    }
    return words.toString();
  }
}
