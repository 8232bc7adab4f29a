package kontiki.node.setup.cli.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.base.cli.GroupCommand;
import kontiki.base.cli.SkipSettingFlag;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.init.InitCommand;
import kontiki.node.setup.cli.join.JoinCommand;
import kontiki.node.setup.cli.kubeadm.ConfigFileRunner;
import kontiki.node.setup.cli.kubeadm.FlagsFromKubeadmConfig;
import kontiki.node.setup.cli.kubeadm.KubeadmConfigValueValidator;
import kontiki.node.setup.cli.kubeadm.KubeadmFile;
import kontiki.node.setup.cli.kubeadm.KubeadmKind;
import kontiki.node.setup.host.network.NodeAddressDetector;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ProgramName;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code kontiki config}: prints and validates kubeadm configuration files for init and join. */
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    description = "Print and validate configuration files for 'init' and 'join'.",
    subcommands = {KubeadmConfigCommand.Print.class, KubeadmConfigCommand.Validate.class},
    footer = {
      "",
      "Examples:",
      "  " + ProgramName.IN_HELP + " config print >cluster.yaml",
      "  " + ProgramName.IN_HELP + " config validate --config cluster.yaml",
      "  sudo " + ProgramName.IN_HELP + " init --config cluster.yaml"
    })
public final class KubeadmConfigCommand extends GroupCommand {
  @Command(
      name = "print",
      description = "Print the defaults of 'init' or 'join' as a configuration file to edit.")
  static final class Print extends HostCommand {
    private static final String JOIN = "join-defaults";

    @Parameters(
        arity = "0..1",
        defaultValue = "init-defaults",
        paramLabel = "DEFAULTS",
        description = "init-defaults or join-defaults (default: ${DEFAULT-VALUE}).")
    private String what = "";

    @Override
    public Integer call() throws IOException {
      if (!what.equals("init-defaults") && !what.equals(JOIN)) {
        throw usageError("'" + what + "' is neither init-defaults nor join-defaults");
      }
      out().print(what.equals(JOIN) ? joinDefaults() : initDefaults());
      out().flush();
      return 0;
    }

    private static String initDefaults() throws IOException {
      return """
      apiVersion: kubeadm.k8s.io/v1beta4
      kind: InitConfiguration
      # bootstrapTokens: [{token: abcdef.0123456789abcdef, ttl: 24h0m0s}]   # default: a random one
      localAPIEndpoint:
        # advertiseAddress: 10.0.0.5   # default: the address of the default route
        bindPort: %d
      nodeRegistration:
        name: %s
      ---
      apiVersion: kubeadm.k8s.io/v1beta4
      kind: ClusterConfiguration
      # controlPlaneEndpoint: k8s.example.org:6443
      apiServer:
        certSANs: []
      certificateValidityPeriod: 8760h0m0s
      networking:
        dnsDomain: %s
        podSubnet: %s
        serviceSubnet: %s
      """
          .formatted(
              ClusterNetworkDefaults.API_PORT,
              NodeAddressDetector.hostName(),
              ClusterNetworkDefaults.DOMAIN,
              ClusterNetworkDefaults.POD_CIDR,
              ClusterNetworkDefaults.SERVICE_CIDR);
    }

    private static String joinDefaults() throws IOException {
      return """
      apiVersion: kubeadm.k8s.io/v1beta4
      kind: JoinConfiguration
      # Copy these three values from 'token create --print-join-command' on the control plane.
      discovery:
        bootstrapToken:
          apiServerEndpoint: 10.0.0.5:%d
          token: abcdef.0123456789abcdef
          caCertHashes: ["sha256:%s"]
      nodeRegistration:
        name: %s
      # controlPlane: {certificateKey: ...}   # printed by 'init phase upload-certs'
      """
          .formatted(
              ClusterNetworkDefaults.API_PORT, "0".repeat(64), NodeAddressDetector.hostName());
    }
  }

  @Command(
      name = "validate",
      description =
          "Validate a file without applying it. The exit code is 1 if 'init' or 'join' would reject"
              + " it.")
  static final class Validate extends HostCommand {
    @Option(
        names = ConfigFileRunner.FLAG,
        required = true,
        paramLabel = "FILE",
        description = "The file to validate.")
    private Path file = Path.of("");

    @Mixin private SkipSettingFlag skipped = new SkipSettingFlag();

    @Override
    public Integer call() throws IOException {
      KubeadmFile kubeadmFile = KubeadmFile.read(file);
      boolean isValid = true;
      for (String command : List.of("init", "join")) {
        Set<KubeadmKind> kinds = ConfigFileRunner.KINDS_BY_COMMAND.getOrDefault(command, Set.of());
        if (kubeadmFile.documents().keySet().stream().anyMatch(kinds::contains)) {
          isValid &= check(command, kubeadmFile.translate(kinds));
        }
      }
      return isValid ? 0 : FAILED;
    }

    private boolean check(String command, FlagsFromKubeadmConfig translation) {
      Optional<String> error =
          ConfigFileRunner.check(file, translation, skipped, err())
              .or(() -> problem(command, translation));
      if (error.isPresent()) {
        err().println("error: " + error.get());
        return false;
      }

      List<String> missing = missingArguments(command, translation);
      out()
          .println(
              file
                  + ": valid for '"
                  + ProgramName.NAME
                  + " "
                  + command
                  + (missing.isEmpty() ? "'" : " " + String.join(" ", missing) + "'"));
      return true;
    }

    /** Returns the required arguments that the file lacks and the command line must supply. */
    private static List<String> missingArguments(
        String command, FlagsFromKubeadmConfig translation) {
      List<String> missing =
          new ArrayList<>(command.equals("join") ? JoinCommand.REQUIRED_ARGUMENTS : List.of());
      missing.removeIf(word ->
          translation.flags().stream()
              .anyMatch(flag -> flag.name().equals(word.startsWith("--") ? word : "")));
      return missing;
    }

    private Optional<String> problem(String command, FlagsFromKubeadmConfig translation) {
      CommandLine line =
          new CommandLine(command.equals("init") ? new InitCommand() : new JoinCommand());
      List<String> arguments = new ArrayList<>();
      translation.flags().forEach(flag -> arguments.addAll(flag.arguments()));
      try {
        switch (line.parseArgs(arguments.toArray(String[]::new)).commandSpec().userObject()) {
          case InitCommand init -> init.checkArguments();
          case JoinCommand join -> join.checkValues();
          default ->
              throw new IllegalStateException(command + " does not read a configuration file");
        }
        return KubeadmConfigValueValidator.problem(translation)
            .map(problem -> file + ": " + problem);
      } catch (ParameterException | IllegalArgumentException invalid) {
        return Optional.of(file + ": " + invalid.getMessage());
      }
    }
  }
}
