package kontiki.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.e2e.fixture.LocalCommands;

/** Reads the pages in the directory docs, so that tests can run their examples. */
public final class Manual {
  private Manual() {}

  public static String page(String name) {
    try {
      return Files.readString(LocalCommands.ROOT.resolve("docs").resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the page's only code block in this language that contains the text. */
  public static String codeBlock(String page, String language, String text) {
    List<String> blocks =
        Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
            .matcher(page(page))
            .results()
            .map(match -> match.group(1))
            .filter(block -> block.contains(text))
            .toList();
    assertThat(blocks).as("the code blocks with '%s' in %s", text, page).hasSize(1);
    return blocks.getFirst();
  }

  /** Returns the only line of that shell block that contains the text. */
  public static String command(String page, String text) {
    List<String> lines =
        codeBlock(page, "sh", text).lines().filter(line -> line.contains(text)).toList();
    assertThat(lines).as("the commands with '%s' in %s", text, page).hasSize(1);
    return lines.getFirst();
  }
}
