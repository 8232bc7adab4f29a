package kontiki.ci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs CI in a small Git repository, whose suites only record that they ran. */
class CiCommandTest {
  @TempDir Path root;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @BeforeEach
  void createRepository() throws IOException {
    Files.createDirectories(root.resolve(".ci/selecting"));
    Files.writeString(
        root.resolve(".ci/selecting/suites"),
        """
        # A comment
        quick 20 always  sh .ci/suite quick
        raft   8 command sh .ci/suite raft
        disk  39 command sh .ci/suite
                         disk
        pods   8 command sh .ci/suite pods
        web    8 command sh .ci/suite web
        """);
    Files.writeString(
        root.resolve(".ci/selecting/paths"),
        "store/** disk raft\nnode/** pods\n{.ci/**,docs/*} -\n");
    Files.writeString(
        root.resolve(".ci/suite"),
        "echo $1$SEED >>.git/ran; echo 2 0 1 >>\"$COUNTS_FILE\"; test ! -e .git/fail-$1\n");
    shell("git init -q");
    commit(0, "store/a");
  }

  @Test
  void runsTheChangeFirstThenOthersWithANewSeedAndNamesWhatDoesNotFit() throws IOException {
    commit(10, "store/b");
    assertThat(execute(Map.of("SEED", "7"), "run")).isTrue();
    assertThat(ran()).startsWith("quick", "raft").contains("pods7", "web7").hasSize(4);
    assertThat(printed())
        .contains("To run them: .ci/full disk\n", "SEED=7 sh .ci/suite pods")
        .containsPattern("total +ok +8 +0 +4 ");
  }

  @Test
  void startsNoSuiteThatWouldEndTooLate() throws IOException {
    commit(10, "node/a");
    assertThat(execute(Map.of("ELAPSED_SECONDS", "1860"), "run")).isTrue();
    assertThat(ran()).containsExactly("quick");
    assertThat(printed()).endsWith(".ci/full pods\n");
  }

  @Test
  void runStopsAtAFailureAndFullContinues() throws IOException {
    Files.createFile(root.resolve(".git/fail-quick"));
    assertThat(execute(Map.of(), "run")).isFalse();
    assertThat(ran()).containsExactly("quick");
    assertThat(execute(Map.of("SEED", "3"), "full", "quick", "web")).isFalse();
    assertThat(ran()).containsExactly("quick", "quick3", "web3");
  }

  @Test
  void aSuiteThatHangsFails() throws IOException {
    PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
    Suite suite =
        new Suite(
            "hangs", Duration.ZERO, Suite.Kind.COMMAND, List.of("tail -f /dev/null"), List.of());
    SuiteRunner runner = new SuiteRunner(root, Duration.ofMillis(200), out);
    assertThat(runner.run(suite, OptionalLong.empty())).isFalse();
    assertThat(printed()).contains("The suite timed out", "The suite hangs failed");
    assertThat(ProcessHandle.current().descendants())
        .noneMatch(process -> process.info().command().orElse("").endsWith("/tail"));
  }

  @Test
  void theRotationReachesEverySuiteThatFits() throws IOException {
    for (int seed : List.of(1, 7_919, 104_729, 1_299_709, 15_485_863, 179_424_673)) {
      execute(Map.of("SEED", Integer.toString(seed)), "run", "--list", "docs/a.md");
    }
    assertThat(printed()).contains("rotation  raft", "rotation  pods", "rotation  web");
    assertThat(printed()).doesNotContain("change ", "disk");
  }

  @Test
  void theChangeIsTheLastFourHoursOrSinceTheMergeBaseOrSinceBase() throws IOException {
    shell("git update-ref refs/remotes/origin/main HEAD");
    commit(1, "node/a");
    commit(3, "node/b");
    commit(6, "docs/c");
    assertThat(changed(Map.of())).containsExactly("docs/c", "node/b");
    assertThat(changed(Map.of("GITHUB_BASE_REF", "main")))
        .containsExactly("docs/c", "node/a", "node/b");
    assertThat(changed(Map.of("GITHUB_BASE_REF", "main", "BASE", "HEAD~")))
        .containsExactly("docs/c");
  }

  @Test
  void aYoungHistoryHasChangedEntirely() {
    assertThat(changed(Map.of())).contains("store/a", ".ci/selecting/paths");
  }

  @Test
  void movedAndUncommittedFilesCountWhateverTheirNames() throws IOException {
    shell("mkdir node && git mv store/a 'node/a b' && touch 'store/c\td'");
    assertThat(changed(Map.of("BASE", "HEAD"))).containsExactly("node/a b", "store/c\td");
  }

  @Test
  void rejectsAnUnmappedPathAndBadInput() throws IOException {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> execute(Map.of("BASE", "nothing"), "run"))
        .withMessageContaining("set BASE to a commit");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> execute(Map.of(), "full", "nothing"))
        .withMessageContaining("there is no suite 'nothing'");
    commit(10, "other/a");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> execute(Map.of(), "run"))
        .withMessageContaining("matches other/a");
    assertThat(root.resolve(".git/ran")).doesNotExist();
  }

  private List<String> changed(Map<String, String> environment) {
    Repository repository = new Repository(root);
    return List.copyOf(repository.changesSince(repository.base(environment)).keySet());
  }

  private boolean execute(Map<String, String> environment, String... arguments) throws IOException {
    PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
    return new CiCommand(new Repository(root), environment, out).execute(List.of(arguments));
  }

  private String printed() {
    return output.toString(StandardCharsets.UTF_8);
  }

  private List<String> ran() throws IOException {
    return Files.readAllLines(root.resolve(".git/ran"));
  }

  private void commit(int hour, String file) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), file);
    shell(
        "git add -A && GIT_COMMITTER_DATE=2026-01-01T%02d:00:00Z".formatted(hour)
            + " git -c user.name=test -c user.email=test@example.com commit -qm change");
  }

  private void shell(String command) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", command).directory(root.toFile());
    shell.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    Process process = shell.redirectErrorStream(true).start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.onExit().join().exitValue()).as(text).isZero();
  }
}
