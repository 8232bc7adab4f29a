package kontiki.node.setup.cli.phase;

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

/** A picocli mixin that selects which {@link CommandPhase}s of a command to run. */
public final class PhaseFlags {
  /** Phases of {@code kubeadm join} that Kontiki performs as part of other phases. */
  private static final Set<String> KUBEADM_ONLY_JOIN_PHASES =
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

  @Option(
      names = InitPhaseFlags.ONLY_PHASE_FLAG,
      hidden = true,
      description = "Run only this phase.")
  private @Nullable String only;

  /**
   * Returns the phases to run.
   *
   * @throws ParameterException if a named phase is unknown or cannot be skipped
   */
  public Set<CommandPhase> selected() {
    Set<CommandPhase> selected =
        only == null
            ? EnumSet.copyOf(CommandPhase.of(spec))
            : EnumSet.of(find(only).orElseThrow(this::noSuchPhase));
    for (String name : skipped) {
      selected.remove(
          find(name).filter(CommandPhase::isOptional).orElseThrow(() -> cannotSkip(name)));
    }
    return selected;
  }

  private Optional<CommandPhase> find(String name) {
    return CommandPhase.of(spec).stream()
        .filter(phase -> phase.phaseName().equals(name))
        .findFirst();
  }

  private ParameterException noSuchPhase() {
    return new ParameterException(
        spec.commandLine(), "unknown phase " + only + "; the phases are: " + phaseNames(_ -> true));
  }

  private ParameterException cannotSkip(String name) {
    boolean isRequired =
        find(name).isPresent()
            || (spec.name().equals("join")
                && KUBEADM_ONLY_JOIN_PHASES.contains(name.replaceFirst("/.*", "")));
    return new ParameterException(
        spec.commandLine(),
        "--skip-phases "
            + name
            + (isRequired
                ? ": the phase is required, and does not repeat completed work"
                : ": there is no such phase")
            + "; these can be skipped: "
            + phaseNames(CommandPhase::isOptional));
  }

  private String phaseNames(Predicate<CommandPhase> filter) {
    return CommandPhase.of(spec).stream()
        .filter(filter)
        .map(CommandPhase::phaseName)
        .collect(Collectors.joining(", "));
  }
}
