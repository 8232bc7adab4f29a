package kontiki.base.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

@Timeout(60)
class StepTest {
  private final List<String> done = new CopyOnWriteArrayList<>();

  private Step step(String name) {
    return new Step(name, "Does " + name + ".", () -> done.add(name));
  }

  private static Step failing() {
    return new Step(
        "fail",
        "Fails.",
        () -> {
          throw new IOException("disk full");
        });
  }

  @Test
  void nothingRunsAfterAFailure() {
    List<Step> steps = List.of(step("a"), failing().andThen(() -> done.add("then")), step("b"));
    assertThatThrownBy(() -> Step.runAll(steps)).hasMessage("disk full");
    assertThat(done).containsExactly("a");
  }

  @Test
  void parallelStepsOverlapAndTheNextWaitsForAll() throws Exception {
    var started = new CountDownLatch(1);
    Step.runAll(
        List.of(
            new Step("wait", "", started::await).andThen(() -> done.add("a")),
            step("b").inParallel().andThen(started::countDown),
            step("c")));
    assertThat(done).containsExactly("b", "a", "c");
  }

  @Test
  void aFailureInterruptsTheStepsBesideIt() {
    Step endless = new Step("wait", "", new CountDownLatch(1)::await);
    assertThatThrownBy(() -> Step.runAll(List.of(endless, failing().inParallel(), step("b"))))
        .isInstanceOf(IOException.class)
        .hasMessage("disk full");
    assertThat(done).isEmpty();
  }

  @Test
  void aDryRunOnlyPrints() throws Exception {
    var out = new StringWriter();
    DryRunFlag flag = CommandLine.populateCommand(new DryRunFlag(), "--dry-run");
    assertThat(flag.runOrPrint(List.of(step("a"), step("long")), new PrintWriter(out))).isFalse();
    assertThat(done).isEmpty();
    assertThat(out.toString()).endsWith("  a      Does a.\n  long   Does long.\n");
  }
}
