package kontiki.pki.ca;

import java.util.ArrayList;
import java.util.List;
import kontiki.base.files.YamlEscapes;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Parses configuration files that have one YAML document. Needs snakeyaml-engine. Stateless. */
public final class YamlFiles {
  private YamlFiles() {}

  /**
   * Parses the document into maps, lists and scalars. Empty documents around it are skipped.
   *
   * @return null if there is no document
   * @throws IllegalArgumentException with a message meant to follow the file name. It quotes no
   *     line, because a line may hold a token or a key.
   */
  public static @Nullable Object parse(String text) {
    List<Object> documents = new ArrayList<>();
    try {
      Load load = new Load(LoadSettings.builder().build());
      for (Object document : load.loadAllFromString(YamlEscapes.forParser(text))) {
        if (document != null) {
          documents.add(document);
        }
      }
    } catch (MarkedYamlEngineException e) {
      String line =
          e.getProblemMark().map(mark -> "line " + (mark.getLine() + 1) + ": ").orElse("");
      throw new IllegalArgumentException(
          "is not valid YAML: " + line + e.getProblem() + YamlEscapes.syntaxHint(text));
    } catch (YamlEngineException e) {
      throw new IllegalArgumentException("is not valid YAML: " + e.getMessage());
    }
    if (documents.size() > 1) {
      throw new IllegalArgumentException(
          "has " + documents.size() + " YAML documents; merge them into one");
    }
    return documents.isEmpty() ? null : documents.getFirst();
  }

  /** Kubernetes reads YAML 1.1, whose booleans include words that {@link #parse} leaves as text. */
  public static boolean isTrue(@Nullable Object value) {
    return String.valueOf(value).matches("(?i)true|yes|y|on");
  }

  /** Like {@link #isTrue}, for the spellings of false. */
  public static boolean isFalse(@Nullable Object value) {
    return String.valueOf(value).matches("(?i)false|no|n|off");
  }
}
