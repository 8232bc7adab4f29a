package kontiki.node.setup.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StatusCommandTest {
  @Test
  void alignsColumnsAfterLongNames() {
    StringWriter text = new StringWriter();
    StatusCommand.printTable(
        Stream.of("etcd", "fifteen-letters-kn1/containerd")
            .map(name -> new StatusCommand.Row(name, "STATE", "1", "1s", 0, Path.of("log"), "", ""))
            .toList(),
        new PrintWriter(text, true));
    assertThat(text.toString().lines().map(line -> line.indexOf("STATE")))
        .containsExactly(31, 31, 31);
  }
}
