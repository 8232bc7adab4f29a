package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that code imports classes, and uses a qualified name only when two simple names clash. */
class ImportsTest {
  private static final Pattern NO_CODE =
      Pattern.compile(
          "\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\\\\\n])*+\"|/\\*.*?\\*/|//[^\n]*", Pattern.DOTALL);

  private static final Pattern FULL_NAME =
      Pattern.compile(
          "(?<![\\w.])(?:(?:java|javax|kontiki|org|io|com)(?:\\.[a-z_0-9]+)+)\\.([A-Z]\\w*)");

  @Test
  void classesAreImported() throws IOException {
    List<String> wrong = new ArrayList<>();
    for (ModuleGraph.Module module : ModuleGraph.ALL_MODULES) {
      for (Path sources : List.of(module.sources(), module.testSources())) {
        for (Path file : ModuleGraph.javaFiles(sources)) {
          if (file.endsWith("package-info.java")) {
            continue;
          }
          fullNames(file)
              .forEach(name -> wrong.add(ModuleGraph.ROOT.relativize(file) + ": " + name));
        }
      }
    }
    assertThat(wrong).as("classes that could be imported").isEmpty();
  }

  private static Stream<String> fullNames(Path file) throws IOException {
    String code = NO_CODE.matcher(Files.readString(file)).replaceAll(" ");
    String body = code.replaceAll("(?m)^(?:import|package) .*$", "");
    if (Stream.of("java.", "javax.", "kontiki.", "org.", "io.", "com.").noneMatch(body::contains)) {
      return Stream.empty();
    }
    String others = FULL_NAME.matcher(body).replaceAll(" ");
    return FULL_NAME
        .matcher(body)
        .results()
        .filter(found -> {
          boolean imported = code.contains("import " + found.group() + ";");
          boolean another =
              Pattern.compile("\\b" + found.group(1) + "\\b").matcher(others).find()
                  || Files.exists(file.resolveSibling(found.group(1) + ".java"));
          return imported || !another;
        })
        .map(MatchResult::group);
  }
}
