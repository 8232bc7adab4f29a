package kontiki.node.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the launcher script, laid out as in the package, with this JVM and class path. */
class LauncherLocaleTest {
  /** The shell produces the bytes, so that the locale of this JVM does not matter. */
  private static final String SCRIPT =
      """
      word=$(printf 'gr\\303\\274n')
      echo 'services: {db: {image: db, command: ["<$WORD>", "<${LC_ALL-unset}>"]}}' >"$word.yaml"
      env -i PATH="$PATH" WORD="$word" $0 sh kontiki compose -p test -f "$word.yaml" config
      rm "$word.yaml"
      """;

  @TempDir Path installation;

  @ParameterizedTest
  @CsvSource({
    "HOME=/, unset",
    "LC_ALL=C, C",
    "LANG=xx_XX.UTF-8, unset",
    "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8, unset"
  })
  void keepsNonAsciiTextAndTheCallersLocale(String variables, String expectedLocale)
      throws IOException, InterruptedException {
    Files.copy(
        Path.of(System.getProperty("kontiki.root"), "kontiki"), installation.resolve("kontiki"));
    Path run = Files.createDirectory(installation.resolve("run"));
    Files.writeString(run.resolve("java"), System.getProperty("java.home") + "/bin/java\n");
    Files.writeString(
        run.resolve("args"),
        "--enable-native-access=ALL-UNNAMED -cp \"%s\""
            .formatted(System.getProperty("java.class.path")));

    Process process =
        new ProcessBuilder("sh", "-c", SCRIPT, variables)
            .directory(installation.toFile())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
        .contains("<grün>", "<" + expectedLocale + ">");
    assertThat(process.waitFor()).isZero();
  }
}
