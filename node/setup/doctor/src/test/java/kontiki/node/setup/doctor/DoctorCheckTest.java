package kontiki.node.setup.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import kontiki.node.setup.doctor.CheckResult.Status;
import org.junit.jupiter.api.Test;

class DoctorCheckTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  @Test
  void throwingCheckFailsWithReason() {
    DoctorCheck check =
        DoctorCheck.start(
            "broken",
            () -> {
              throw new UncheckedIOException(new IOException("no nft"));
            });
    assertThat(check.result()).isEqualTo(CheckResult.fail("the check could not run: no nft"));
  }

  @Test
  void hungCheckIsInterruptedWhileOthersFinish() throws InterruptedException {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    DoctorCheck hanging =
        DoctorCheck.start(
            "hanging",
            Duration.ofSeconds(1),
            () -> {
              try {
                started.countDown();
                new CountDownLatch(1).await();
                return CheckResult.ok("");
              } finally {
                interrupted.countDown();
              }
            });
    assertThat(DoctorCheck.start("quick", () -> CheckResult.ok("")).result().status())
        .isEqualTo(Status.OK);
    assertThat(hanging.result()).isEqualTo(CheckResult.fail("the check timed out after 1 s"));
    assertThat(started.getCount() == 1 || interrupted.await(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void skipsCheckWhoseDependencyFailed() {
    DoctorCheck pods =
        DoctorCheck.done("api", CheckResult.fail("down"))
            .then("pods", LONG, () -> CheckResult.ok(""));
    assertThat(pods.then("dns", LONG, () -> CheckResult.ok("")).result())
        .isEqualTo(CheckResult.skipped("the check 'api' failed"));
    assertThat(
            DoctorCheck.done("api", CheckResult.warning(""))
                .then("x", LONG, () -> CheckResult.ok("ran"))
                .result())
        .isEqualTo(CheckResult.ok("ran"));
  }

  @Test
  void listsWorstProblemFirstAndBoundsList() {
    List<CheckResult> problems =
        new ArrayList<>(Collections.nCopies(6, CheckResult.warning("w", "same")));
    problems.add(CheckResult.fail("f", "first"));
    assertThat(CheckResult.of(problems, "").text("name"))
        .isEqualTo(
            """
            FAIL     name               f; w; w; w; w; and 2 more
                     fix: first
                     fix: same\
            """);
  }

  @Test
  void escapesControlCharacters() {
    assertThat(CheckResult.fail("a\u001b[2J\r\nok b", "c\u0007"))
        .isEqualTo(CheckResult.fail("a?[2J | ok b", "c?"));
  }
}
