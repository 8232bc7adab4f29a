package kontiki.orchestrator.cli.modify;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.client.SecretOutputRedactor;
import org.jspecify.annotations.Nullable;

/** Parses and checks the YAML that a user has edited. Pure. */
public final class EditedObject {
  private static final JsonLimits LIMITS = new JsonLimits(500, 3L << 20, 1_000_000);
  private static final Pattern LINE = Pattern.compile("line \\d+");

  private EditedObject() {}

  /**
   * Returns the object that replaces the current one.
   *
   * @throws IllegalArgumentException if the text is not one version of that object
   */
  public static JsonObject parse(String yaml, JsonObject current) {
    boolean secret = SecretOutputRedactor.isSensitive(current);
    List<@Nullable Object> documents;
    try {
      documents =
          Yaml.parseAll(
              yaml.getBytes(StandardCharsets.UTF_8),
              LIMITS,
              duplicate -> {
                throw new TreeSyntaxException(duplicate);
              });
    } catch (TreeSyntaxException e) {
      throw new IllegalArgumentException(syntaxError(String.valueOf(e.getMessage()), secret));
    }
    if (documents.size() != 1 || !(documents.getFirst() instanceof JsonObject edited)) {
      throw new IllegalArgumentException(
          "the YAML must be exactly one document that contains one object");
    }
    requireUnchanged(current, edited, "apiVersion");
    requireUnchanged(current, edited, "kind");
    requireUnchanged(current, edited, "metadata", "name");
    requireUnchanged(current, edited, "metadata", "namespace");
    if (edited.at("metadata", "uid") != null) {
      requireUnchanged(current, edited, "metadata", "uid");
    }
    if (secret && SecretOutputRedactor.hasMaskedValue(edited)) {
      throw new IllegalArgumentException(
          "the YAML contains masked values ("
              + SecretOutputRedactor.REDACTED
              + "), which would replace the real ones: reveal the Secret, then edit it");
    }
    return edited;
  }

  /** The parser's message can quote the text, so for a Secret only the line number is kept. */
  private static String syntaxError(String message, boolean secret) {
    if (!secret) {
      return "invalid YAML: "
          + message.replace("error converting YAML to JSON: ", "").replaceFirst("^yaml: ", "");
    }
    Matcher line = LINE.matcher(message);
    return "invalid YAML: "
        + (line.find() ? line.group() + ": " : "")
        + "check the indentation, the quotes, and that no key is repeated";
  }

  private static void requireUnchanged(JsonObject current, JsonObject edited, String... path) {
    Object value = current.at(path);
    if (!Objects.equals(value, edited.at(path))) {
      throw new IllegalArgumentException(
          "%s cannot be changed: it must %s"
              .formatted(String.join(".", path), value == null ? "be absent" : "stay " + value));
    }
  }
}
