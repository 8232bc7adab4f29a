package kontiki.node.host;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin that selects which {@link Step}s of a command to run. */
final class Steps {
  /** Phases of {@code kubeadm join} that Kontiki performs as part of other phases. */
  private static final Set<String> WITHIN_JOIN =
      Set.of(
          "control-plane-prepare",
          "etcd-join",
          "kubelet-wait-bootstrap",
          "control-plane-join",
          "wait-control-plane");

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--skip-phases",
      split = ",",
      paramLabel = "PHASE",
      description = "Phases to skip. 'phase' lists them.")
  private List<String> skipped = List.of();

  @Option(names = InitPhases.ONLY, hidden = true, description = "Run only this phase.")
  private @Nullable String only;

  /**
   * Returns the phases to run.
   *
   * @throws ParameterException if a named phase is unknown or cannot be skipped
   */
  Set<Step> wanted() {
    Set<Step> wanted =
        only == null
            ? EnumSet.copyOf(Step.of(spec))
            : EnumSet.of(named(only).orElseThrow(this::noSuchPhase));
    for (String word : skipped) {
      wanted.remove(named(word).filter(Step::isOptional).orElseThrow(() -> notToSkip(word)));
    }
    return wanted;
  }

  private Optional<Step> named(String word) {
    return Step.of(spec).stream().filter(step -> step.word().equals(word)).findFirst();
  }

  private ParameterException noSuchPhase() {
    return new ParameterException(
        spec.commandLine(), "unknown phase " + only + "; the phases are: " + words(_ -> true));
  }

  private ParameterException notToSkip(String word) {
    boolean isNeeded =
        named(word).isPresent()
            || (spec.name().equals("join") && WITHIN_JOIN.contains(word.replaceFirst("/.*", "")));
    return new ParameterException(
        spec.commandLine(),
        "--skip-phases "
            + word
            + (isNeeded
                ? ": the phase is required, and does not repeat completed work"
                : ": there is no such phase")
            + "; these can be skipped: "
            + words(Step::isOptional));
  }

  private String words(Predicate<Step> which) {
    return Step.of(spec).stream().filter(which).map(Step::word).collect(Collectors.joining(", "));
  }
}
