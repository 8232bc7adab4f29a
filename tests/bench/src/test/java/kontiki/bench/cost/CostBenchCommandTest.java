package kontiki.bench.cost;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.bench.ProgressReporter;
import kontiki.bench.cost.CostCase.Effect;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.cli.KvCommand;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Runs the cases against real members. No assertion depends on how long they take. */
class CostBenchCommandTest {
  @TempDir static Path directory;
  private static List<String> member = List.of();

  @BeforeAll
  static void writeMemberCommand() throws IOException {
    String options =
        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC \"-Djava.io.tmpdir=%s\" -cp \"%s\""
            .formatted(directory, System.getProperty("java.class.path"));
    member =
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "@" + Files.writeString(directory.resolve("options"), options),
            "kontiki.kvstore.server.MemberMain");
  }

  private static String cost(String... arguments) {
    return bench("cost", arguments);
  }

  /** Returns the output, followed by the error message if the command fails. */
  private static String bench(String command, String... arguments) {
    var out = new ByteArrayOutputStream();
    var error = new StringBuilder();
    var line = new CommandLine(new KvCommand(InputStream.nullInputStream(), out).spec());
    line.setExecutionExceptionHandler((failure, _, _) -> {
      error.append("error: ").append(failure.getMessage());
      return 1;
    });
    var all = new ArrayList<>(List.of("bench", command));
    all.addAll(List.of(arguments));
    line.execute(all.toArray(String[]::new));
    return out.toString(StandardCharsets.UTF_8) + error;
  }

  @Test
  void everyCaseRunsOnTheStateOfItsDimension() throws Exception {
    var sizes = new HashMap<String, Long>();
    try (var server = new MeasuredServer("member", member)) {
      server.start();
      server.awaitReady();
      CpuSample start = server.cpu();
      for (Dimension dimension : Dimension.values()) {
        boolean needsLoad = true;
        for (CostCase each : dimension.cases(1, 1)) {
          if (needsLoad || each.effect() == Effect.DESTROYS) {
            server.client.clear();
            dimension.load(server.client, dimension.size(0.06));
            needsLoad = false;
          }
          each.setUp().run(server.client);
          sizes.put(dimension + ": " + each.name(), each.operation().run(server.client, 0));
          server.client.watches.closeAll();
        }
      }
      assertThat(server.cpu().workSince(start)).isPositive();
      assertThat(server.cpu().compilers()).isNotEmpty();
      assertThat(server.takePeakMemoryBytes()).isPositive();
      assertThat(server.diskBytes()).isPositive();
    }
    assertThat(sizes)
        .containsEntry("keys: range all count_only", 300L)
        .containsEntry("value-size: range key", 1L + CostClient.key(0).size() + 240)
        .containsEntry("tombstones: range all count_only", 100L)
        .containsEntry("leases: lease list", 30L)
        .containsEntry("lease-keys: lease time-to-live keys", Duration.ofDays(1).toSeconds() + 120)
        .containsEntry("users: user list", 3L)
        .containsEntry("roles: user get", 2L);
  }

  @Test
  @Tag("long")
  void failedRequestsAndDifferentResponsesAreErrors() throws IOException {
    var differs =
        new CostCase(
            "member ID",
            Effect.READS,
            (client, _) ->
                client.maintenance().status(StatusRequest.getDefaultInstance()).getLeader());
    var fails =
        new CostCase("grant twice", Effect.WRITES, (client, _) -> client.grant(CostClient.LEASE));
    try (var progress = new ProgressReporter(false, false, Duration.ZERO, "");
        var runner = new CostRunner(Dimension.KEYS, Duration.ofMillis(1), progress)) {
      runner.start(Map.of("a", member, "b", member), 0);
      List<CostResult> results = runner.run(List.of(differs, fails), 1);
      assertThat(results.get(0).error()).isEmpty();
      assertThat(results.get(1).error()).startsWith("the sizes of the responses differ");
      assertThat(results.get(2).error()).endsWith("lease already exists");
    }
  }

  @Test
  @Tag("long")
  void reportsTheSelectedCases() {
    String command = String.join(" ", member);
    String output =
        cost(
            "--server=a=" + command,
            "--server=b=" + command,
            "--dimensions=lease-keys",
            "--cases=lease list",
            "--scale=0.01",
            "--round-time=1ms",
            "--warm-up-requests=10",
            "--write-out=json");
    assertThat(output)
        .contains("{\"dimension\":\"lease-keys\",\"size\":20,\"case\":\"load\",\"error\":\"\"")
        .contains("\"case\":\"lease list\",\"error\":\"\",\"servers\":[{\"name\":\"a\"");
    // Noise may flag a case, even between equal servers.
    assertThat(output.endsWith("of 2 cases are flagged"))
        .isEqualTo(output.contains("\"flags\":[\""));
  }

  @Test
  @Tag("long")
  void largeDataRunsEveryStep() {
    String server = "--server=" + String.join(" ", member);
    assertThat(bench("large-data", server, "--restore=true", "--keys=10050"))
        .containsPattern("list .* 10050 keys\nwatch .* 10050 events\n")
        .containsPattern("replace +[0-9.]+ +[0-9.]+ +[1-9][0-9]* +[1-9][0-9]* .* 10050 keys\n")
        .endsWith("10050 deleted, then 0 keys\n");
    assertThat(bench("large-data", server, "--restore=false", "--keys=1", "--read-time=1ns"))
        .contains("0 events of 1: --read-time has passed")
        .contains("error: the step 'restore' failed");
  }

  @ParameterizedTest
  @CsvSource({
    "--server=a=false, 'give --server at least twice'",
    "--server=a=false --server=a=false, 'with different names'",
    "--server=false, '--server takes NAME=COMMAND'",
    "--server=a=false --server=b=false --scale=0, '--scale must be above 0'",
    "--server=a=false --server=b=false --cases=unknown, 'no case matches'",
    "--server=a=false --server=b=false, 'a: the server did not start'",
  })
  void explainsBadInput(String arguments, String message) {
    assertThat(cost(arguments.split(" "))).startsWith("error: ").contains(message);
  }
}
