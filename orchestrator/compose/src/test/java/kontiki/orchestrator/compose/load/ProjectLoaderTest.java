package kontiki.orchestrator.compose.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.TestProject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectLoaderTest {
  private final TestProject project;

  ProjectLoaderTest(@TempDir Path directory) {
    project = new TestProject(directory);
  }

  /** Each expected.json is the output of Docker Compose 5.5.1, with /project as the directory. */
  @ParameterizedTest
  @ValueSource(strings = {"syntax", "variables", "merge"})
  void loadsWhatDockerComposeLoads(String name) throws IOException {
    Path directory = TestProject.SAMPLES.resolve(name);
    JsonObject model = new TestProject(directory).load().toJson();
    assertThat(model)
        .isEqualTo(
            Json.parseObject(
                Files.readString(directory.resolve("expected.json"))
                    .replace("/project", directory.toString())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "# a comment", "{}", "version: '3'"})
  void refusesAnEmptyFileAsDockerComposeDoes(String text) throws IOException {
    Files.writeString(project.directory().resolve("compose.yaml"), text);
    assertThatThrownBy(project::load)
        .hasMessageContaining("compose.yaml:1: the Compose file is empty");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsFilesSavedOnWindows(String charset) throws IOException {
    Path sample = TestProject.SAMPLES.resolve("variables");
    for (String file : List.of("compose.yaml", ".env", "app.env", "raw.env")) {
      Files.writeString(
          project.directory().resolve(file),
          "\uFEFF" + Files.readString(sample.resolve(file)).replace("\n", "\r\n"),
          Charset.forName(charset));
    }
    assertThat(project.load().toJson()).isEqualTo(new TestProject(sample).load().toJson());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          portz: []                     | portz: unknown key
          image: other                  | image: already defined on line 3
          ports: 80                     | ports: expected a list
          ports: [70000]                | ports: expected a port
          ports: ["localhost:80:80"]    | ports: the host must be an IP address
          ports: ["1-3:1-2"]            | ports: the two port ranges
          volumes: ["data:/data"]       | volumes: 'data' is not defined
          volumes: ["./a:/a:readonly"]  | volumes: unknown mount option
          depends_on: [web]             | depends_on: forms a cycle: web -> web
          depends_on: [db]              | depends_on: the service 'db' is not defined
          extends: web                  | extends: forms a cycle
          env_file: absent.env          | env_file: /
          user: "${ID:?set it}"         | user: the required variable ID has no value: set it
          user: "${ID"                  | user: '${' is not closed
          mem_limit: lots               | mem_limit: expected a size
          stop_grace_period: 10         | stop_grace_period: expected a duration
          user: ]                       | invalid YAML
          """)
  void errorsHaveFileAndLine(String keys, String message) {
    assertThatThrownBy(() -> project.web(keys).load())
        .hasMessageStartingWith("compose.yaml:3: " + message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"KEY=\"hunter2", "KEY='a'hunter2", "KEY hunter2", "KEY=${hunter2!}"})
  void errorsDoNotQuoteValues(String line) {
    assertThatThrownBy(() -> project.web("").write(".env", "\n" + line).load())
        .hasMessageStartingWith(".env:2: ")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void theEnvironmentOverridesTheEnvFile() throws IOException {
    List<String> warnings = new ArrayList<>();
    ComposeProject loaded =
        project
            .web("user: $A$B$C")
            .write(".env", "A=1\nB=2")
            .loader(Map.of("B", "3"), warnings::add)
            .load(List.of());
    assertThat(loaded.allServices().get("web", "user").text()).isEqualTo("13");
    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("compose.yaml:3: user: the variable C is not set");
  }

  @Test
  void recognizesNonBreakingSpaces() throws IOException {
    project.web("user: $A").write(".env", "A=1\u00a0\u00a0# comment");
    assertThat(project.load().allServices().get("web", "user").text()).isEqualTo("1");
    assertThatThrownBy(() -> project.web("", "x-a:\u00a01", "x-b: 2").load())
        .hasMessageContaining("non-breaking space on line 4");
  }

  @Test
  void aNamedServiceEnablesItsProfileAndDependencies() throws IOException {
    project.web(
        "profiles: [debug], depends_on: [db]", "  db: {image: db}", "  other: {image: other}");
    assertThat(project.load().services().keySet()).containsExactly("db", "other");
    assertThat(project.load("web").services().keySet()).containsExactly("db", "web");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "extends: web",
        "env_file: [{path: large.env, format: raw}]",
        "env_file: many.env",
        "environment: [LARGE]",
        "x-a: *key"
      })
  void limitsWhatIsCopiedIntoServices(String keys) throws IOException {
    String large = "LARGE=" + "x".repeat(900_000);
    project
        .write(".env", large)
        .write("large.env", large)
        .write(
            "many.env",
            IntStream.range(0, 10_000).mapToObj(i -> "V" + i + "=\n").collect(Collectors.joining()))
        .web(
            "ports: [1-1000], x-a: &key {? "
                + (keys.startsWith("x-") ? "k".repeat(400_000) : "k")
                + " : 1}",
            IntStream.range(0, 400)
                .mapToObj(i -> "  s" + i + ": {image: a, " + keys + "}\n")
                .collect(Collectors.joining()));
    assertThatThrownBy(project::load).hasMessageContaining("limit of 16 MiB");
  }

  @Test
  void refusesInputPastTheLimits() {
    String aliases =
        IntStream.range(0, 30)
            .mapToObj(i -> "x-%d: &a%d [*a%d, *a%d]\n".formatted(i, i + 1, i, i))
            .collect(Collectors.joining());
    assertThatThrownBy(() -> project.web("", "x-a: &a0 a", aliases).load())
        .hasMessageContaining("100000 values");
    assertThatThrownBy(() -> project.web("", "x-a: " + "[".repeat(10_000)).load())
        .hasMessageContaining("50 levels");
    assertThatThrownBy(() -> project.web("", "#".repeat(1 << 20)).load())
        .hasMessageContaining("1 MiB");
    assertThatThrownBy(() -> project.web("", "include: [compose.yaml]").load())
        .hasMessageContaining("cycle");
    assertThatThrownBy(() -> project.web("").write(".env", "A=a\n" + "A=$A$A\n".repeat(60)).load())
        .hasMessageContaining("16 MiB");
  }
}
