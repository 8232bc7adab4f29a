package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DestinationTest {
  private static final Map<String, String> KEYS =
      Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "a=b/c+d");

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/mnt/my backups",
        "s3:https://s3.example.com/bucket",
        "s3:http://[fd00::1]:9000/bucket/prefix",
        "sftp:backup@nas.example.com:/srv",
        "sftp://backup@nas:2222//srv"
      })
  void aTrailingSlashMakesNoDifference(String location) {
    assertThat(new Destination(location + "/", KEYS, "").clusterRepository())
        .isEqualTo(location + "/cluster");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "s3://bucket/prefix",
        "s3:https://host",
        "s3:https://user:hunter2@host/bucket",
        "sftp:-oProxyCommand=x:/srv",
        "rclone:remote:path"
      })
  void refusesOtherLocationsWithoutRepeatingThem(String location) {
    assertThatThrownBy(() -> new Destination(location, KEYS, ""))
        .hasMessageStartingWith("a destination is")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void workersKeepTheirOwnKeysAtTheSameLocation() {
    var workerKeys = Map.of("AWS_ACCESS_KEY_ID", "worker", "AWS_SECRET_ACCESS_KEY", "x");
    var configured = new Destination("s3:https://host/a", KEYS, "", workerKeys);

    assertThat(
            new Destination("s3:https://host/a/", KEYS, "")
                .withWorkerKeysOf(configured)
                .forWorkers())
        .isEqualTo(new Destination("s3:https://host/a", workerKeys, ""));
    assertThat(
            new Destination("s3:https://host/b", KEYS, "")
                .withWorkerKeysOf(configured)
                .workerEnvironment())
        .isEmpty();
  }

  @Test
  void s3NeedsKeysAndNoVariableRunsAProgram() {
    assertThatThrownBy(() -> new Destination("s3:https://host/bucket", Map.of(), ""))
        .hasMessageContaining("AWS_ACCESS_KEY_ID");
    assertThatThrownBy(() -> new Destination("/mnt", Map.of("LD_PRELOAD", "x"), ""))
        .hasMessageContaining("not supported");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsAnEnvironmentFileAsEditorsSaveIt(String encoding) throws IOException {
    String text =
        "\ufeff# keys\r\n\r\n"
            + "export AWS_ACCESS_KEY_ID=\"id\" # \"new\" \r\n"
            + "AWS_SECRET_ACCESS_KEY = a=b/c+d # May";
    Path file = Files.write(directory.resolve("env"), text.getBytes(encoding));

    assertThat(Destination.readEnvironment(file)).isEqualTo(KEYS);
  }

  @Test
  void anyOtherLineIsReportedByItsNumberOnly() throws IOException {
    Random random = new Random(7);
    for (int i = 0; i < 300; i++) {
      StringBuilder line = new StringBuilder("hunter2");
      random.ints(random.nextInt(40), ' ', 0x250).forEach(line::appendCodePoint);
      Path file = Files.writeString(directory.resolve("env"), "NO_PROXY=a\n" + line);

      assertThatThrownBy(() -> Destination.readEnvironment(file))
          .hasMessageContaining("line 2")
          .hasMessageNotContaining("hunter2");
    }
  }
}
