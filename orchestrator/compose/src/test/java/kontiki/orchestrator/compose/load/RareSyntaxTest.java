package kontiki.orchestrator.compose.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.compose.TestProject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rare syntax that Docker Compose 5.5.1 loads. */
class RareSyntaxTest {
  private final TestProject project;

  RareSyntaxTest(@TempDir Path directory) {
    project = new TestProject(directory);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          stop_grace_period: 1w2d                      | "stop_grace_period":"216h0m0s"
          healthcheck: {interval: 1.5d30m}             | "interval":"36h30m0s"
          ports: [{target: 80, protocol: UDP}]         | "protocol":"udp"
          deploy: {mode: '', replicas: 2}              | "deploy":{"replicas":2,
          build: ''                                    | "dockerfile":"Dockerfile"
          build: {no_cache_filter: [test]}             | "no_cache_filter":["test"]
          pre_start: [{command: migrate}]              | "pre_start":[{"command":"migrate"}]
          x-a: &a.b/c x, user: *a.b/c                  | "user":"x"
          x-a: &a.b 1, user: "*a.b *c.d"               | "user":"*a.b *c.d"
          ports: [49152-65535:49152-65535/udp]         | "published":"65535"
          env_file: shared-line.env                    | "environment":{"A":"x","B":"y","C":"z"}
          """)
  void loads(String keys, String expected) throws IOException {
    project.web(keys).write("shared-line.env", "A=\"x\" B='y'\nC=z\n");
    assertThat(project.load().toJson().toString()).contains(expected);
  }

  @Test
  void warnsOfAnUnknownTag() throws IOException {
    List<String> warnings = new ArrayList<>();
    ComposeProject loaded =
        project.web("user: !vault app").loader(Map.of(), warnings::add).load(List.of());
    assertThat(loaded.allServices().get("web", "user").text()).isEqualTo("app");
    assertThat(warnings).isNotEmpty().allMatch(warning -> warning.contains("unknown YAML tag"));
  }

  @Test
  void loadsAProjectWithoutServices() throws IOException {
    assertThat(project.write("compose.yaml", "name: shop\nservices: {}").load().services())
        .isEmpty();
  }

  @Test
  void aVariableSelectsTheEnvFiles() throws IOException {
    project.web("user: $A$B").write(".env", "A=0").write("a", "A=1\nB=1").write("b", "B=2");
    ComposeProject loaded =
        project.loader(Map.of("COMPOSE_ENV_FILES", "a,b"), _ -> {}).load(List.of());
    assertThat(loaded.allServices().get("web", "user").text()).isEqualTo("12");
  }
}
