package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvFileParserTest {
  @Test
  void readsQuotedValuesLiterally() {
    String text =
        """
        # made by the first container

          HOST='db # 1' # where
        KEY='two
        lines \\n $HOST'
        HOST='other'
        NONE= 'not this'
        EMPTY=
        """;
    assertThat(EnvFileParser.read(text))
        .containsExactlyInAnyOrderEntriesOf(
            Map.of("HOST", "db # 1", "KEY", "two\nlines \\n $HOST", "NONE", "", "EMPTY", ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "A = 'b'", "='b'", "A=b", "A=\"b\"", "A='b", "A='b'c"})
  void rejectsOtherSyntax(String line) {
    assertThatThrownBy(() -> EnvFileParser.read("FIRST='a'\n" + line))
        .isInstanceOf(ContainerConfigException.class)
        .hasMessageStartingWith("invalid environment variable format at line 2: ");
  }
}
