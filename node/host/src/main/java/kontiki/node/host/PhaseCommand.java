package kontiki.node.host;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import kontiki.node.host.cluster.Called;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** {@code kontiki init phase}: runs single phases of {@code init}, named as in kubeadm. */
@Command(
    name = "phase",
    mixinStandardHelpOptions = true,
    description = {
      "Run a single phase of 'init'. The phases are listed in order and take the flags of 'init'.",
      "Use 'init --skip-phases' to skip phases."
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

  /** Runs {@code init} with the given flags, limited to this phase. */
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
      description = "Check that this host can run a control plane, and install missing packages.")
  static final class Preflight extends Single {}

  @Command(
      name = "certs",
      mixinStandardHelpOptions = true,
      description = {
        "Generate the missing CAs and certificates, without starting anything.",
        "To use your own CA, run 'kontiki pki import' first."
      })
  static final class Certs extends Single {}

  @Command(
      name = "kubeconfig",
      mixinStandardHelpOptions = true,
      description = "Rewrite admin.kubeconfig and the components' kubeconfigs.")
  static final class Kubeconfig extends Single {}

  @Command(
      name = "control-plane",
      mixinStandardHelpOptions = true,
      description = "Start etcd, the API server and this host's other components.")
  static final class ControlPlane extends Single {}

  @Command(
      name = "service",
      mixinStandardHelpOptions = true,
      description = "Enable the systemd service that starts the components at boot.")
  static final class Service extends Single {}

  @Command(
      name = "upload-config",
      mixinStandardHelpOptions = true,
      description = "Upload the cluster configuration that joining nodes read.")
  static final class UploadConfig extends Single {}

  @Command(
      name = "mark-control-plane",
      mixinStandardHelpOptions = true,
      description = "Label this node as a control plane.")
  static final class MarkControlPlane extends Single {}

  @Command(
      name = "bootstrap-token",
      mixinStandardHelpOptions = true,
      description = "Create a bootstrap token and print it.")
  static final class BootstrapToken extends Single {}

  @Command(
      name = "show-join-command",
      mixinStandardHelpOptions = true,
      description = "Create a bootstrap token and print the full join command.")
  static final class ShowJoinCommand extends Single {}
}
