package kontiki.kvstore.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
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
      } else if (name.startsWith("ETCD_")) {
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
