package kontiki.node.setup.cli.phase;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin that selects the phases of {@code init} to run. */
public final class InitPhaseFlags {
  /** The hidden flag with which {@code init phase NAME} invokes {@code init}. */
  public static final String ONLY_PHASE_FLAG = "--only-phase";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--skip-phases",
      split = ",",
      paramLabel = "PHASE",
      description = "Phases to skip. 'init phase --help' lists them.")
  private List<String> skipped = List.of();

  @Option(names = ONLY_PHASE_FLAG, hidden = true, description = "Run only this phase.")
  private @Nullable String only;

  /** Returns the phase to run on its own; empty for a full {@code init}. */
  public Optional<InitPhase> single() {
    return Optional.ofNullable(only).flatMap(InitPhase::find);
  }

  /** Returns the phases to run. Skipping an unknown or required one throws ParameterException. */
  public Set<InitPhase> selected() {
    if (single().isPresent()) {
      return EnumSet.of(single().get());
    }
    Set<InitPhase> selected = EnumSet.allOf(InitPhase.class);
    for (String name : skipped) {
      Optional<InitPhase> phase = InitPhase.find(name);
      if (phase.isPresent() && phase.get().isOptional()) {
        selected.remove(phase.get());
      } else if (InitPhase.isKubeadmOnly(name)) {
        spec.commandLine()
            .getErr()
            .println(
                "warning: --skip-phases "
                    + name
                    + ": not a separate phase in Kontiki"
                    + (name.equals("addon/kube-proxy")
                        ? "; to leave Services to a CNI plugin, use --proxy-mode none"
                        : ""));
      } else {
        throw new ParameterException(
            spec.commandLine(),
            "--skip-phases "
                + name
                + (phase.isPresent()
                    ? ": the phase is required, and keeps whatever already exists"
                    : ": there is no such phase")
                + "; these can be skipped: "
                + InitPhase.optionalNames());
      }
    }
    return selected;
  }
}
