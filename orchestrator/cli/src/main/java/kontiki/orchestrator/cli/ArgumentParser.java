package kontiki.orchestrator.cli;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Parses the argument forms that several commands share. */
public final class ArgumentParser {
  private ArgumentParser() {}

  /**
   * Returns the arguments after {@code --}.
   *
   * @param positional all positional arguments of the command; one must come before {@code --}
   */
  public static List<String> command(CommandSpec spec, List<String> positional) {
    List<String> all = spec.root().commandLine().getParseResult().originalArgs();
    int dashes = all.indexOf("--");
    if (positional.size() != (dashes < 0 ? 1 : all.size() - dashes)) {
      throw new ParameterException(
          spec.commandLine(), "expected one name, and '--' before the container's command");
    }
    return positional.subList(1, positional.size());
  }

  /** Parses a flag such as {@code --labels a=b,c=d}. As in kubectl, its last value is used. */
  public static JsonObject labels(String flag, List<String> values) {
    List<String> texts =
        values.reversed().stream()
            .limit(1)
            .filter(value -> !value.isEmpty())
            .flatMap(value -> Stream.of(value.split(",", -1)))
            .toList();
    if (texts.stream().anyMatch(text -> text.indexOf('=') != text.lastIndexOf('='))) {
      throw new IllegalArgumentException("each value of " + flag + " must be KEY=VALUE");
    }
    return pairs(flag, texts);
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
