package kontiki.node.host.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import kontiki.node.host.Main;
import kontiki.node.host.doctor.Result.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  @Test
  void aCheckThatThrowsFailsWithItsReason() {
    Check check =
        Check.start(
            "broken",
            () -> {
              throw new UncheckedIOException(new IOException("no nft"));
            });
    assertThat(check.result()).isEqualTo(Result.fail("the check could not run: no nft"));
  }

  @Test
  void aCheckThatHangsFailsAndIsInterruptedWhileOthersFinish() throws InterruptedException {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    Check hanging =
        Check.start(
            "hanging",
            Duration.ofSeconds(1),
            () -> {
              try {
                started.countDown();
                new CountDownLatch(1).await();
                return Result.ok("");
              } finally {
                interrupted.countDown();
              }
            });
    assertThat(Check.start("quick", () -> Result.ok("")).result().status()).isEqualTo(Status.OK);
    assertThat(hanging.result()).isEqualTo(Result.fail("the check timed out after 1 s"));
    assertThat(started.getCount() == 1 || interrupted.await(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void aCheckIsSkippedWhenTheOneThatItNeedsFails() {
    Check pods = Check.done("api", Result.fail("down")).then("pods", LONG, () -> Result.ok(""));
    assertThat(pods.then("dns", LONG, () -> Result.ok("")).result())
        .isEqualTo(Result.skipped("the check 'api' failed"));
    assertThat(
            Check.done("api", Result.warning("")).then("x", LONG, () -> Result.ok("ran")).result())
        .isEqualTo(Result.ok("ran"));
  }

  @Test
  void theWorstProblemComesFirstAndTheListIsBounded() {
    List<Result> problems = new ArrayList<>(Collections.nCopies(6, Result.warning("w", "same")));
    problems.add(Result.fail("f", "first"));
    assertThat(Result.of(problems, "").text("name"))
        .isEqualTo(
            """
            FAIL     name               f; w; w; w; w; and 2 more
                     fix: first
                     fix: same\
            """);
  }

  @Test
  void textFromOthersCannotControlTheTerminal() {
    assertThat(Result.fail("a\u001b[2J\r\nok b", "c\u0007"))
        .isEqualTo(Result.fail("a?[2J | ok b", "c?"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--url=example.com",
        "--url=ftp://example.com",
        "--url=http://user:secret@example.com:99999",
        "--url=http://-x",
        "--image=a b",
        "-o=yaml"
      })
  void invalidFlagsAreRejectedBeforeAnyCheck(String flag, @TempDir Path directory) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    // If the flag were accepted, the missing kubeconfig would still stop the run.
    String kubeconfig = "--kubeconfig=" + directory.resolve("missing");
    assertThat(Main.run(out, out, "doctor", flag, kubeconfig)).isEqualTo(2);
    assertThat(text.toString()).contains(" takes ").doesNotContain("secret");
  }
}
