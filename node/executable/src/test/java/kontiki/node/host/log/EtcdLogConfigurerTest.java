package kontiki.node.host.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import kontiki.kvstore.server.EtcdLogSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdLogConfigurerTest {
  @TempDir Path directory;

  private final LoggerContext context = new LoggerContext();
  private final Logger log = context.getLogger("kontiki.kvstore.server.Example");

  @BeforeEach
  void setMdcAdapter() {
    context.setMDCAdapter(new LogbackMDCAdapter());
  }

  @AfterEach
  void stop() {
    context.stop();
  }

  @Test
  void isRegisteredAsService() {
    assertThat(ServiceLoader.load(EtcdLogSettings.Configurer.class).findFirst())
        .containsInstanceOf(EtcdLogConfigurer.class);
  }

  @Test
  void writesJsonWithEtcdFieldNames() throws IOException {
    Path file = directory.resolve("etcd.log");
    EtcdLogConfigurer.configure(
        context, new EtcdLogSettings("warn", "json", List.of(file.toString()), null), Map.of());
    log.info("below the level");
    log.warn("slow request took_ms=12 reason=\"a b\" level=forged");
    log.error("a=b is\nnot a field", new IOException("disk"));
    List<JsonObject> lines =
        Files.readAllLines(file).stream()
            .map(line -> JsonParser.parseString(line).getAsJsonObject())
            .toList();
    assertThat(lines).hasSize(2);
    assertThat(lines.getFirst().remove("ts").getAsString())
        .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z");
    assertThat(lines.getFirst())
        .isEqualTo(
            JsonParser.parseString(
                """
                {"level": "warn", "caller": "kontiki.kvstore.server.Example", "msg": "slow request",
                 "took-ms": "12", "reason": "a b", "field-level": "forged"}
                """));
    assertThat(lines.getLast().get("msg").getAsString()).isEqualTo("a=b is\nnot a field");
    assertThat(lines.getLast().get("error").getAsString()).isEqualTo("disk");
    assertThat(lines.getLast().get("stacktrace").getAsString())
        .contains("writesJsonWithEtcdFieldNames");
  }

  @Test
  void rotatesFileAtSizeLimit() throws IOException {
    Path file = Files.writeString(directory.resolve("etcd.log"), "old\n".repeat(1000));
    EtcdLogConfigurer.configure(
        context,
        new EtcdLogSettings(
            "info",
            "json",
            List.of(file.toString()),
            new EtcdLogSettings.Rotation(1000, 0, 0, false)),
        Map.of());
    log.info("new");
    assertThat(file).content().contains("new").doesNotContain("old");
    assertThat(directory).isDirectoryContaining("glob:**/etcd.log.*.0");
  }

  @Test
  void standardErrorReplacesOutputThatCannotBeOpened() {
    Path file = directory.resolve("etcd.log");
    List<String> outputs = List.of(directory.toString(), file.toString());
    EtcdLogConfigurer.configure(context, new EtcdLogSettings(null, null, outputs, null), Map.of());
    assertThat(file).content().contains("--log-outputs: cannot write to " + directory);
    assertThat(context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr").isStarted())
        .isTrue();
  }

  @Test
  void environmentOverridesLevelAndFormat() {
    Path file = directory.resolve("etcd.log");
    LogConfiguration.apply(context, "info");
    EtcdLogConfigurer.configure(
        context,
        new EtcdLogSettings("error", "json", List.of(file.toString()), null),
        Map.of("KONTIKI_LOG", "info", "KONTIKI_LOG_FORMAT", "text"));
    log.info("started");
    assertThat(file).content().contains("started").doesNotContain("\"caller\"");
  }
}
