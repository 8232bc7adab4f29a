package kontiki.orchestrator.compose;

import java.util.OptionalInt;
import java.util.function.Consumer;
import kontiki.orchestrator.compose.translate.ProjectObject;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The timeout of the commands that stop containers. */
final class GracePeriodOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  private OptionalInt seconds = OptionalInt.empty();

  @Option(
      names = {"-t", "--timeout"},
      paramLabel = "SECONDS",
      description =
          "Kill containers after this time, if it is shorter than their stop_grace_period.")
  void set(int value) {
    if (value < 0) {
      throw new ParameterException(spec.commandLine(), "--timeout must be at least 0");
    }
    seconds = OptionalInt.of(value);
  }

  OptionalInt seconds() {
    return seconds;
  }

  /** Warns of a workload whose containers are killed sooner than the option says. */
  void warnIfLonger(ProjectObject workload, Consumer<String> warnings) {
    long limit = workload.number("spec", "template", "spec", "terminationGracePeriodSeconds");
    if (seconds.orElse(0) > limit) {
      warnings.accept(
          "%s is killed after %d seconds; for more, set stop_grace_period and run 'up'"
              .formatted(workload.name(), limit));
    }
  }
}
