package kontiki.orchestrator.api.yaml;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Parses and serializes YAML like kubectl (sigs.k8s.io/yaml): plain scalars follow YAML 1.1
 * (including {@code yes}, {@code on} and {@code 0777}), keys become strings, and output keys are
 * sorted. Aliases are expanded, and the copies count against the limits so that a small document
 * cannot become a large tree. Input is UTF-8, or UTF-16 with a byte order mark. Stateless.
 */
public final class Yaml {
  /** Matches byte order marks. Concatenated files can have one at the start of each file. */
  private static final Pattern BOM = Pattern.compile("(?m)^\uFEFF");

  private static final String WRONG_ENCODING =
      "the document is neither UTF-8 text nor UTF-16 with a byte order mark; save it as UTF-8";

  private Yaml() {}

  /**
   * Parses all documents, skipping empty ones.
   *
   * @throws TreeSyntaxException if the text is invalid YAML or exceeds a limit; syntax errors
   *     include the line number
   */
  public static List<@Nullable Object> parseAll(byte[] text, JsonLimits limits) {
    return parseAll(text, limits, path -> {});
  }

  /**
   * Parses all documents.
   *
   * @param duplicateField receives kubectl's message for each duplicate key: {@code line 9: key
   *     "foo" already set in map}
   */
  public static List<@Nullable Object> parseAll(
      byte[] text, JsonLimits limits, Consumer<String> duplicateField) {
    if (text.length > limits.bytes()) {
      throw new TreeSyntaxException(
          "the document has " + text.length + " bytes, more than " + limits.bytes());
    }
    return new YamlReader(limits, duplicateField).read(decode(text));
  }

  /**
   * Parses the first document, which must be a mapping.
   *
   * @throws TreeSyntaxException if it is not
   */
  public static JsonObject parseObject(
      byte[] text, JsonLimits limits, Consumer<String> duplicateField) {
    List<@Nullable Object> documents = new ArrayList<>(parseAll(text, limits, duplicateField));
    if (!documents.isEmpty() && documents.getFirst() instanceof JsonObject object) {
      return object;
    }
    throw new TreeSyntaxException("expected a YAML mapping");
  }

  /**
   * Parses a manifest file of YAML documents or concatenated JSON objects.
   *
   * @throws TreeSyntaxException if it is neither
   */
  public static List<@Nullable Object> parseManifests(byte[] text, JsonLimits limits) {
    return parseAll(
        ConcatenatedJsonSplitter.asDocuments(decode(text)).getBytes(StandardCharsets.UTF_8),
        limits);
  }

  /** Serializes a tree as one YAML document with sorted keys and a trailing newline. */
  public static String write(@Nullable Object tree) {
    return YamlWriter.write(tree);
  }

  private static String decode(byte[] text) {
    int start = text.length < 2 ? 0 : ByteBuffer.wrap(text).getChar();
    Charset charset =
        start == 0xfeff || start == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    try {
      String decoded = charset.newDecoder().decode(ByteBuffer.wrap(text)).toString();
      if (decoded.indexOf(0) >= 0) {
        throw new TreeSyntaxException(WRONG_ENCODING);
      }
      return decoded.indexOf(0xfeff) < 0 ? decoded : BOM.matcher(decoded).replaceAll("");
    } catch (CharacterCodingException e) {
      throw new TreeSyntaxException(WRONG_ENCODING, e);
    }
  }
}
