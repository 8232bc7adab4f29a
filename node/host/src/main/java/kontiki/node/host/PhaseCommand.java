package kontiki.node.host;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import kontiki.node.host.cluster.Called;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** Single steps of {@code init}, with kubeadm's words. */
@Command(
    name = "phase",
    mixinStandardHelpOptions = true,
    description = {
      "Do one step of 'init' alone. They are listed in their order; each takes the flags of"
          + " 'init',",
      "and 'init --skip-phases' leaves steps out."
    },
    subcommands = {
      PhaseCommand.Preflight.class,
      PhaseCommand.Certs.class,
      PhaseCommand.Kubeconfig.class,
      PhaseCommand.ControlPlane.class,
      PhaseCommand.Service.class,
      PhaseCommand.UploadConfig.class,
      UploadCertsCommand.class,
      PhaseCommand.MarkControlPlane.class,
      PhaseCommand.BootstrapToken.class,
      PhaseCommand.ShowJoinCommand.class
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + Called.IN_HELP + " init phase preflight",
      "  sudo " + Called.IN_HELP + " init phase certs --config cluster.yaml",
      "  sudo " + Called.IN_HELP + " init phase upload-certs"
    })
final class PhaseCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getOut());
    return 0;
  }

  /** Runs {@code init} with its flags, up to this step of it. */
  private abstract static class Single implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Unmatched private List<String> flags = new ArrayList<>();

    @Override
    public final Integer call() {
      List<String> words = new ArrayList<>(List.of("init", InitPhases.ONLY + "=" + spec.name()));
      words.addAll(flags);
      return Main.run(
          spec.commandLine().getOut(), spec.commandLine().getErr(), words.toArray(String[]::new));
    }
  }

  @Command(
      name = "preflight",
      mixinStandardHelpOptions = true,
      description = "Check whether this machine can be a control plane; install what is missing.")
  static final class Preflight extends Single {}

  @Command(
      name = "certs",
      mixinStandardHelpOptions = true,
      description = {
        "Make the authorities and certificates that are missing, and start nothing.",
        "An authority of your own is brought before, with 'kontiki pki import'."
      })
  static final class Certs extends Single {}

  @Command(
      name = "kubeconfig",
      mixinStandardHelpOptions = true,
      description = "Write the kubeconfigs again: admin.kubeconfig, and those of the components.")
  static final class Kubeconfig extends Single {}

  @Command(
      name = "control-plane",
      mixinStandardHelpOptions = true,
      description = "Start the store, the API server and all else that belongs to this machine.")
  static final class ControlPlane extends Single {}

  @Command(
      name = "service",
      mixinStandardHelpOptions = true,
      description = "Enable the service that starts all this when the machine boots.")
  static final class Service extends Single {}

  @Command(
      name = "upload-config",
      mixinStandardHelpOptions = true,
      description = "Write into the cluster what machines read that join it.")
  static final class UploadConfig extends Single {}

  @Command(
      name = "mark-control-plane",
      mixinStandardHelpOptions = true,
      description = "Label this machine's node as a control plane.")
  static final class MarkControlPlane extends Single {}

  @Command(
      name = "bootstrap-token",
      mixinStandardHelpOptions = true,
      description = "Make a token with which machines join, and print it.")
  static final class BootstrapToken extends Single {}

  @Command(
      name = "show-join-command",
      mixinStandardHelpOptions = true,
      description = "Make a token, and print the whole line with which machines join.")
  static final class ShowJoinCommand extends Single {}
}
