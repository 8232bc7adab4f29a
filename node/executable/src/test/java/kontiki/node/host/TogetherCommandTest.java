package kontiki.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class TogetherCommandTest {
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    return Main.run(new PrintWriter(new StringWriter()), new PrintWriter(err, true), arguments);
  }

  @Test
  void reportsFailedComponentWithReason() {
    assertThat(run("together", "scheduler", "--kubeconfig=/none/a")).isEqualTo(1);
    assertThat(err.toString().strip())
        .isEqualTo(
            "error: scheduler exited, stopping this process: kubeconfig /none/a does not exist");
  }

  @Test
  void onlyComponentsCanShareProcess() {
    assertThat(run("together", "scheduler", "+", "kv", "get", "a")).isEqualTo(2);
    assertThat(err.toString()).startsWith("error: 'kv' is not a component: use ROLE FLAGS + ROLE");
  }
}
