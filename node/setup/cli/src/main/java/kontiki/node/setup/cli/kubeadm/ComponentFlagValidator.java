package kontiki.node.setup.cli.kubeadm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import kontiki.base.cli.UsageErrorFormatter;
import kontiki.kvstore.server.EtcdCommand;
import kontiki.kvstore.server.EtcdFlagCheck;
import kontiki.kvstore.server.EtcdMemberStartException;
import kontiki.node.gateway.GatewayCommand;
import kontiki.node.kubelet.settings.KubeletConfigFlags;
import kontiki.node.kubelet.topology.TopologyManager;
import kontiki.node.proxy.ProxyCommand;
import kontiki.node.setup.cli.componentflags.KubernetesFlagPreprocessor;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.apiserver.ApiServerCommand;
import kontiki.orchestrator.apiserver.audit.AuditPolicy;
import kontiki.orchestrator.apiserver.options.AdmissionOptions;
import kontiki.orchestrator.apiserver.options.AuditOptions;
import kontiki.orchestrator.apiserver.options.AuthenticationOptions;
import kontiki.orchestrator.apiserver.options.AuthorizationOptions;
import kontiki.orchestrator.apiserver.options.RuntimeConfigOptions;
import kontiki.orchestrator.apiserver.options.ServiceAccountOptions;
import kontiki.orchestrator.apiserver.options.ServingOptions;
import kontiki.orchestrator.apiserver.options.TracingOptions;
import kontiki.orchestrator.controllers.ControllerSelectionFlags;
import kontiki.orchestrator.scheduler.profile.SchedulerConfiguration;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Validates the user's flags for a component before anything starts, using the component's own flag
 * parser and configuration file readers.
 */
public final class ComponentFlagValidator {
  private static final Pattern FLAG = Pattern.compile("(--)?[a-z][a-z0-9-]*(=\\P{Cntrl}*)?");

  /** Flags whose file is written, not read. */
  private static final Set<String> OUTPUT_FILE_FLAGS =
      Set.of("--audit-log-path", "--failpoints-file");

  private ComponentFlagValidator() {}

  /**
   * Checks the syntax of one flag, and makes a path value absolute, because components run in
   * {@code /}.
   *
   * @throws IllegalArgumentException if the flag is malformed or reserved
   */
  public static String normalize(ConfigurableComponent component, String flag) {
    if (!FLAG.matcher(flag).matches()) {
      throw new IllegalArgumentException("use NAME=VALUE on one line, or NAME- to remove a flag");
    }
    String name = ComponentArguments.name(flag);
    if (!component.isSettable(flag)) {
      throw new IllegalArgumentException(
          "Kontiki sets --" + name + " itself, and other components depend on its value");
    }
    OptionSpec option = component.parser().getCommandSpec().optionsMap().get("--" + name);
    String value = flag.contains("=") ? flag.substring(flag.indexOf('=') + 1) : "";
    boolean isPath = option != null && Set.of("FILE", "DIR", "PATH").contains(option.paramLabel());
    return isPath && !value.isEmpty() && !value.equals("-")
        ? name + "=" + Path.of(value).toAbsolutePath().normalize()
        : flag;
  }

  /**
   * Validates all flags of a component together.
   *
   * @return warnings
   * @throws IllegalArgumentException if the component would not start with these flags
   */
  public static List<String> check(ConfigurableComponent component, List<String> flags) {
    return check(component, component.parser(), flags);
  }

  /** Like {@link #check}, for a kubelet whose settings must also fit this host's hardware. */
  public static void checkLocalKubelet(List<String> flags) throws IOException {
    CommandLine parser = ConfigurableComponent.KUBELET.parser();
    var _ = check(ConfigurableComponent.KUBELET, parser, flags);
    for (CommandSpec mixin : parser.getCommandSpec().mixins().values()) {
      if (mixin.userObject() instanceof KubeletConfigFlags options) {
        TopologyManager.checkFit(options.read(options.loadFiles(), _ -> {}));
      }
    }
  }

  private static List<String> check(
      ConfigurableComponent component, CommandLine parser, List<String> flags) {
    List<String> warnings = new ArrayList<>();
    KubernetesFlagPreprocessor.install(parser, warnings::add);
    try {
      ParseResult parsed =
          parser.parseArgs(flags.stream().map(flag -> "--" + flag).toArray(String[]::new));
      parsed.matchedOptions().forEach(ComponentFlagValidator::checkValue);
      for (CommandSpec mixin : parser.getCommandSpec().mixins().values()) {
        checkGroup(mixin.userObject(), warnings);
      }
      if (component == ConfigurableComponent.SCHEDULER && parsed.hasMatchedOption("--config")) {
        var _ = SchedulerConfiguration.load(parsed.matchedOption("--config").getValue());
      }
      if (parser.getCommand() instanceof ApiServerCommand server) {
        server.checkLimits();
      }
      if (parser.getCommand() instanceof ProxyCommand proxy) {
        var _ = proxy.ipvsScheduler();
      }
      if (parser.getCommand() instanceof GatewayCommand gateway) {
        gateway.checkFlags();
      }
      return parser.getCommand() instanceof EtcdCommand etcd ? EtcdFlagCheck.check(etcd) : warnings;
    } catch (UnmatchedArgumentException unknown) {
      String name = "--" + ComponentArguments.name(unknown.getUnmatched().getFirst());
      throw new IllegalArgumentException(
          "there is no flag %s: '%s %s --help' lists them"
              .formatted(name, ProgramName.NAME, component.commandName()),
          unknown);
    } catch (ParameterException invalid) {
      throw new IllegalArgumentException(UsageErrorFormatter.text(invalid), invalid);
    } catch (EtcdMemberStartException | IOException invalid) {
      throw new IllegalArgumentException(invalid.getMessage(), invalid);
    }
  }

  private static void checkValue(OptionSpec option) {
    String name = option.longestName();
    for (String value : option.originalStringValues()) {
      if (option.paramLabel().equals("FILE")
          && !OUTPUT_FILE_FLAGS.contains(name)
          && !value.isEmpty()
          && !Files.isRegularFile(Path.of(value))) {
        throw new IllegalArgumentException(name + ": there is no file " + value);
      }
    }
  }

  private static void checkGroup(Object flags, List<String> warnings) throws IOException {
    switch (flags) {
      case AuditOptions options -> {
        var audit = options.audit();
        if (audit != null) {
          checkPolicy(audit.policy());
        }
      }
      case AuthenticationOptions options -> options.settings();
      case AuthorizationOptions options -> options.authorizers();
      case ControllerSelectionFlags options -> options.disabled();
      case AdmissionOptions options -> options.settings();
      case ServiceAccountOptions options -> options.maxExpirationSeconds();
      case TracingOptions options -> options.settings();
      case RuntimeConfigOptions options -> options.served();
      case ServingOptions options -> options.tlsParameters();
      case KubeletConfigFlags options -> options.read(options.loadFiles(), warnings::add);
      default -> {}
    }
  }

  private static void checkPolicy(Path file) throws IOException {
    try {
      var _ = AuditPolicy.parse(Files.readAllBytes(file));
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "--audit-policy-file " + file + ": " + invalid.getMessage(), invalid);
    }
  }
}
