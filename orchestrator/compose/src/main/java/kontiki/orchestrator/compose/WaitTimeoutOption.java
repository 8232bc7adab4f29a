package kontiki.orchestrator.compose;

import java.time.Duration;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The timeout of the commands that wait for pods. */
final class WaitTimeoutOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  private Duration timeout = Duration.ofMinutes(10);

  @Option(
      names = "--wait-timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the pods (default: 600).")
  void seconds(int seconds) {
    if (seconds < 1) {
      throw new ParameterException(spec.commandLine(), "--wait-timeout must be at least 1");
    }
    timeout = Duration.ofSeconds(seconds);
  }

  Duration duration() {
    return timeout;
  }
}
