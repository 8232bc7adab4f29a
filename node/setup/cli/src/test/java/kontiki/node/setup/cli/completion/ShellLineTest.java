package kontiki.node.setup.cli.completion;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShellLineTest {
  private static ShellLine parse(String text) {
    return ShellLine.parse(text, Map.of("HOME", "/home/a b"));
  }

  @Test
  void splitsWordsAsAShellDoes() {
    assertThat(parse("A=1 kontiki  ~/x \"$HOME\"/y '$HOME' a\\ b '' \\\n $(id) \"c d"))
        .isEqualTo(
            new ShellLine(
                List.of("/home/a b/x", "/home/a b/y", "$HOME", "a b", "", "$(id)"), "c d", true));
    assertThat(parse("kontiki ctl ")).isEqualTo(new ShellLine(List.of("ctl"), "", false));
  }

  @Test
  void quotesWhatBashInserts() {
    assertThat(parse("kontiki a:b").bashReplacement("b", "a:b $(c);"))
        .hasValue("b\\ \\$\\(c\\)\\;");
    assertThat(parse("kontiki a\\").bashReplacement("a\\", "a;b")).hasValue("a\\;b");
    assertThat(parse("kontiki a\\\\").bashReplacement("a\\\\", "a\\;")).hasValue("a\\\\\\;");
    assertThat(parse("kontiki \"a").bashReplacement("a", "a b")).hasValue("a b");
    assertThat(parse("kontiki \"a").bashReplacement("a", "a$(b)")).isEmpty();
  }
}
