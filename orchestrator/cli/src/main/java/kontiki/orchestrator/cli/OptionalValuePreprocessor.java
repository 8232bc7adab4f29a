package kontiki.orchestrator.cli;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Keeps a flag whose value is optional from taking the next argument, unless that is one of its
 * values. So {@code delete --dry-run pod web} and {@code --dry-run server} both work.
 */
final class OptionalValuePreprocessor implements IParameterPreprocessor {
  @Override
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec flag, Map<String, Object> info) {
    String values = flag.type() == boolean.class ? "(?i)true|false" : "none|client|server";
    if (" ".equals(info.get("separator"))
        && (arguments.isEmpty() || !arguments.peek().matches(values))) {
      arguments.push(((OptionSpec) flag).fallbackValue());
    }
    return false;
  }
}
