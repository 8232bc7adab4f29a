package kontiki.kvstore.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import kontiki.base.cli.SkipSettingFlag;
import org.jspecify.annotations.Nullable;

/** Accepts, ignores with a warning, or rejects each flag that {@link EtcdCommand} lacks. */
final class UnsupportedEtcdFlagChecker {
  private final TreeMap<String, EtcdFlags.Flag> known = EtcdFlags.all();
  private final List<String> warnings = new ArrayList<>();

  /** Maps {@code --listen-client-urls} to {@code ETCD_LISTEN_CLIENT_URLS}. */
  static String environmentVariable(String flag) {
    return "ETCD_" + flag.replaceFirst("^--", "").replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /**
   * Checks the arguments and the environment, and returns the warnings to log.
   *
   * @param arguments the arguments that matched no option
   * @throws EtcdMemberStartException if a flag is unknown or lacks its value
   */
  static List<String> check(List<String> arguments, Map<String, String> environment) {
    UnsupportedEtcdFlagChecker flags = new UnsupportedEtcdFlagChecker();
    flags.checkArguments(arguments);
    flags.checkEnvironment(new TreeMap<>(environment));
    return flags.warnings;
  }

  /**
   * Returns reasons by the name of an unknown variable that looks like a restriction. Other unknown
   * ones are common: Kubernetes and images set them, for example for a Service named etcd-tls.
   */
  static Map<String, String> refusedVariables(Map<String, String> environment) {
    Map<String, String> refused = new TreeMap<>();
    for (String name : environment.keySet()) {
      if (name.startsWith("ETCD_")
          && EtcdFlags.mayRestrictAccess(name)
          && !name.matches(".*_(SERVICE_HOST|PORT).*")) {
        refused.put(name, "the variable is not an etcd flag; check the spelling");
      }
    }
    EtcdFlags.all().keySet().forEach(flag -> refused.remove(environmentVariable(flag)));
    refused.remove(environmentVariable("--client-cert-allowed-cn"));
    return refused;
  }

  private void checkArguments(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      int equals = argument.indexOf('=');
      String name = equals < 0 ? argument : argument.substring(0, equals);
      EtcdFlags.Flag flag = known.get(name);
      if (flag == null) {
        throw new EtcdMemberStartException("unknown flag " + name + "; see kontiki etcd --help");
      }
      if (equals >= 0) {
        check(flag, name, argument.substring(equals + 1));
      } else if (flag.isBoolean()) {
        check(flag, name, "true");
      } else if (i + 1 < arguments.size()) {
        check(flag, name, arguments.get(++i));
      } else {
        throw new EtcdMemberStartException("flag " + name + " needs a value");
      }
    }
  }

  private void checkEnvironment(TreeMap<String, String> environment) {
    Map<String, EtcdFlags.Flag> variables = new TreeMap<>();
    known.values().forEach(flag -> variables.put(environmentVariable(flag.name()), flag));
    environment.forEach((name, value) -> {
      EtcdFlags.@Nullable Flag flag = variables.get(name);
      if (flag != null) {
        check(flag, name, value);
      } else if (name.startsWith("ETCD_")
          && !name.equals(environmentVariable(SkipSettingFlag.NAME))) {
        warnings.add(name + " in the environment is not an etcd flag");
      }
    });
  }

  private void check(EtcdFlags.Flag flag, String name, String value) {
    switch (flag.treatment()) {
      case SUPPORTED -> {}
      case IGNORED -> {
        if (!flag.values().contains(value)) {
          warnings.add(name + " has no effect: " + flag.reason());
        }
      }
    }
  }
}
