package kontiki.orchestrator.cli;

import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Parses the argument forms that several commands share. */
public final class ArgumentParser {
  private ArgumentParser() {}

  /**
   * Returns the arguments after {@code --}, exactly as typed. Picocli would replace an argument
   * such as {@code @body.json} with the content of that file.
   *
   * @param positional all positional arguments of the command
   * @param names how many of them must come before {@code --}
   */
  public static List<String> command(CommandSpec spec, List<String> positional, int names) {
    ParseResult parsed = spec.root().commandLine().getParseResult();
    if (positional.size() - afterDashes(parsed.expandedArgs()).size() != names) {
      throw new ParameterException(
          spec.commandLine(), "expected one name, and '--' before the container's command");
    }
    return afterDashes(parsed.originalArgs());
  }

  private static List<String> afterDashes(List<String> arguments) {
    int dashes = arguments.indexOf("--");
    return dashes < 0 ? List.of() : arguments.subList(dashes + 1, arguments.size());
  }

  /** Splits {@code KEY=VALUE}. The error omits the text, because it may be a secret. */
  public static Map.Entry<String, String> pair(String flag, String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw new IllegalArgumentException("each value of " + flag + " must be KEY=VALUE");
    }
    return Map.entry(text.substring(0, equals), text.substring(equals + 1));
  }

  /** Turns a list of {@code KEY=VALUE} into an object. */
  public static JsonObject pairs(String flag, List<String> texts) {
    JsonObject object = new JsonObject();
    texts.stream()
        .map(text -> pair(flag, text))
        .forEach(pair -> object.put(pair.getKey(), pair.getValue()));
    return object;
  }

  /** Applies {@code --overrides}, a JSON merge patch. */
  public static JsonObject override(JsonObject object, @Nullable String overrides) {
    try {
      return overrides == null ? object : MergePatch.apply(object, Json.parseObject(overrides));
    } catch (TreeSyntaxException malformed) {
      throw new IllegalArgumentException(
          "--overrides must be a JSON object: " + malformed.getMessage(), malformed);
    }
  }
}
