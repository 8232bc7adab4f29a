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
 * cannot become a large tree. Input may be UTF-8 or UTF-16, with or without byte order marks.
 * Stateless.
 */
public final class Yaml {
  /** Matches byte order marks. Concatenated files can have one at the start of each file. */
  private static final Pattern BOM = Pattern.compile("(?m)^\uFEFF");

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
    try {
      String decoded = charset(text).newDecoder().decode(ByteBuffer.wrap(text)).toString();
      return decoded.indexOf(0xfeff) < 0 ? decoded : BOM.matcher(decoded).replaceAll("");
    } catch (CharacterCodingException e) {
      throw new TreeSyntaxException("the document is not UTF-8", e);
    }
  }

  /**
   * Detects the encoding as in YAML 1.2, section 5.2: from the byte order mark, or from the zero
   * byte of an ASCII character.
   */
  private static Charset charset(byte[] text) {
    if (text.length < 2) {
      return StandardCharsets.UTF_8;
    }
    int start = ByteBuffer.wrap(text).getChar();
    if (start == 0xfeff || text[0] == 0) {
      return StandardCharsets.UTF_16BE;
    }
    return start == 0xfffe || text[1] == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
  }
}
