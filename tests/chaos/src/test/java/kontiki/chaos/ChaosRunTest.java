package kontiki.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import kontiki.chaos.checker.CheckerVerdict;
import kontiki.chaos.cluster.ProcessCluster;
import kontiki.chaos.fault.FaultKind;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.workload.ChaosWorkloadKind;
import kontiki.chaos.workload.ChaosWorkloadSettings;
import kontiki.chaos.workload.CompositeWorkload;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/**
 * End-to-end runs against three members of the distribution's etcd, which is assumed to be correct.
 */
@Tag("long")
class ChaosRunTest {
  private static final Path ETCD = Path.of("/usr/bin/etcd");

  private static final Set<String> REVERT_STEPS = Set.of("promoted", "rotated", "start", "heal");

  @TempDir Path directory;

  @Test
  void etcdIsValidUnderFaults() throws Exception {
    assertValidUnder(8, FaultKind.KILL_LEADER, FaultKind.PAUSE, FaultKind.PARTITION_LEADER);
  }

  /**
   * Each fault is injected at least once, because the delay before a fault is at most five seconds.
   */
  @ParameterizedTest
  @EnumSource(names = {"REPLACE", "ROTATE_CERTIFICATES", "TORN_LOG", "PARTITION_ONE_WAY"})
  void etcdIsValidUnderSingleFault(FaultKind fault) throws Exception {
    assertThat(assertValidUnder(5, fault))
        .anyMatch(step -> step.startsWith(fault.flag()))
        .anyMatch(REVERT_STEPS::contains);
  }

  /** The limit is one that no election can meet. */
  @Test
  void failsRunWhoseWritesPauseTooLong() {
    assumeTrue(Files.isExecutable(ETCD), "etcd is not installed");
    var output = new StringWriter();
    int code =
        new CommandLine(new ChaosCommand())
            .setOut(new PrintWriter(output))
            .setErr(new PrintWriter(output))
            .execute(
                "run",
                "--executable=" + ETCD,
                "--faults=kill-leader",
                "--max-pause=50",
                "--time=10",
                "--seed=4",
                "--dir=" + directory.resolve("run"));
    assertThat(code).as("%s", output).isEqualTo(1);
    assertThat(output.toString())
        .containsPattern("after kill-leader .* longest pause in writes")
        .containsPattern("INVALID +pauses .*\\([1-9]\\d* writes\\)");
  }

  @Test
  void etcdIsValidUnderKubernetesWorkload() throws Exception {
    var workloads = List.of(ChaosWorkloadKind.KUBERNETES);
    assertValidUnder(8, workloads, 4, FaultKind.KILL, FaultKind.PAUSE_LEADER);
  }

  @Test
  void checksExternalStoreAndDeletesItsKeys() throws Exception {
    assumeTrue(Files.isExecutable(ETCD), "etcd is not installed");
    var output = new StringWriter();
    try (var cluster = ProcessCluster.start(directory, List.of(ETCD.toString()), 1)) {
      var channel = cluster.connect("m1");
      Path client = directory.resolve("pki/store-client");
      int code =
          new CommandLine(new ChaosCommand())
              .setOut(new PrintWriter(output))
              .setErr(new PrintWriter(output))
              .execute(
                  "run",
                  "--endpoints=" + channel.authority(),
                  "--cacert=" + client.resolve("ca.crt"),
                  "--cert=" + client.resolve("kv.crt"),
                  "--key=" + client.resolve("kv.key"),
                  "--time=2",
                  "--workload=registers,append,bank",
                  "--dir=" + directory.resolve("run"));
      assertThat(code).as("%s", output).isZero();
      try (var store = new KvClient(channel)) {
        assertThat(store.range(KeyRange.prefix("chaos")).getKvsList()).isEmpty();
      }
      assertThat(cluster.isRunning("m1")).isTrue();
    }
  }

  private List<String> assertValidUnder(int seconds, FaultKind... kinds) throws Exception {
    return assertValidUnder(
        seconds, List.of(ChaosWorkloadKind.REGISTERS, ChaosWorkloadKind.APPEND), 6, kinds);
  }

  /** Returns the first word of each recorded fault step. */
  private List<String> assertValidUnder(
      int seconds, List<ChaosWorkloadKind> workloads, int checkers, FaultKind... kinds)
      throws Exception {
    assumeTrue(Files.isExecutable(ETCD), "etcd is not installed");
    var output = new StringWriter();
    var faults = List.of(kinds);
    var plan =
        new ChaosRun.Plan(
            4,
            Duration.ofSeconds(seconds),
            faults,
            Duration.ZERO,
            directory.resolve("history.jsonl"));
    List<CheckerVerdict> verdicts;
    try (var cluster = ProcessCluster.start(directory, List.of(ETCD.toString()), 3)) {
      var workload =
          new CompositeWorkload(
              workloads.stream()
                  .map(kind -> kind.create(ChaosWorkloadSettings.DEFAULT, plan.seed()))
                  .toList());
      verdicts = new ChaosRun(plan, new PrintWriter(output)).run(cluster, workload);
    }
    assertThat(verdicts)
        .as("%s", output)
        .hasSize(checkers)
        .allMatch(CheckerVerdict.Valid.class::isInstance);
    var steps =
        HistoryFile.read(plan.history()).events().stream()
            .filter(HistoryEvent.Faulted.class::isInstance)
            .map(event -> ((HistoryEvent.Faulted) event).fault().split(" ", 2)[0])
            .toList();
    assertThat(steps).as("a fault was injected, and its end was recorded").hasSizeGreaterThan(1);
    return steps;
  }
}
