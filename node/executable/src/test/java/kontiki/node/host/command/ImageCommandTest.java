package kontiki.node.host.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import kontiki.node.host.Main;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageCommandTest {
  /** The directory has no cluster, which would be the error if the command tried to connect. */
  @ParameterizedTest
  @CsvSource({
    "'rm|app:1|', not a valid image name",
    "'rm|--force|app:1| ', not a valid image name",
    "'rm|app:1|*', not a valid image name",
    "'rm|--force', Missing required parameter",
    "'load|app.tar|', must not be empty",
    "'load| ', must not be empty",
    "'load|app.tar|--name|', not a valid image name",
    "'load|app.tar|db.tar|--name|app:1', one archive only"
  })
  void checksAllArgumentsBeforeItChangesAnImage(
      String arguments, String error, @TempDir Path empty) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    String[] line = ("image|--data-dir=" + empty + "|" + arguments).split("\\|", -1);
    assertThat(Main.run(writer, writer, line)).isNotZero();
    assertThat(output.toString()).contains(error);
  }
}
