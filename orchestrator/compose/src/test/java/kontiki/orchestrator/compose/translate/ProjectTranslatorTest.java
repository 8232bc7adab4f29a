package kontiki.orchestrator.compose.translate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.compose.TestProject;
import kontiki.orchestrator.compose.load.KeySchema;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectTranslatorTest {
  private final TestProject project;
  private final Diagnostics diagnostics = new Diagnostics();

  ProjectTranslatorTest(@TempDir Path directory) {
    project = new TestProject(directory);
  }

  private ServicePlan web(String keys, String... rest) throws IOException {
    return ProjectTranslator.translate(
            project.web(keys, rest).load(),
            new ProjectTranslator.Options(BindMounts.COPY, "1Gi", Map.of()),
            diagnostics)
        .getFirst();
  }

  /** Returns the objects as JSON without quotes. */
  private static String text(ServicePlan plan) {
    return Json.writeText(
            JsonArray.copyOf(plan.objects().stream().map(ProjectObject::json).toList()))
        .replace("\"", "");
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/translations.txt", delimiter = '|')
  void translates(String keys, String expected) throws IOException {
    assertThat(
            text(
                web(
                    keys,
                    "volumes: {my_data: {}}",
                    "networks: {back: {internal: true}}",
                    "configs: {site: {content: text}}")))
        .contains(expected);
    assertThat(diagnostics.errors()).isEmpty();
  }

  @Test
  void everyTranslatedServiceKeyHasACase() throws IOException {
    String cases = Files.readString(Path.of("src/test/resources/translations.txt"));
    Set<String> testedElsewhere =
        Set.of(
            "image",
            "build",
            "extends",
            "profiles",
            "env_file",
            "label_file",
            "depends_on",
            "links",
            "secrets");
    KeySchema.ROOT
        .child("services")
        .flatMap(services -> services.child("*"))
        .orElseThrow()
        .children()
        .forEach((key, schema) -> {
          if (schema.support() == KeySchema.Support.TRANSLATE && !testedElsewhere.contains(key)) {
            assertThat(cases).containsPattern("\\b" + key + ": ");
          }
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ports: ['127.0.0.1:80:80']",
        "ports: ['127.0.0.1::80']",
        "ports: ['[::1]:80:80']",
        "ports: ['192.0.2.1:80:80']",
        "ports: [{target: 80, host_ip: 127.0.0.1, mode: host}]",
        "ports: [80], networks: [back]",
        "ports: [80], networks: [local]",
        "ports: [80], network_mode: none"
      })
  void aRestrictedPortIsNeverPublic(String keys) throws IOException {
    ServicePlan plan =
        web(
            keys,
            "networks:",
            "  back: {internal: true}",
            "  local: {driver_opts: {com.docker.network.bridge.host_binding_ipv4: 127.0.0.1}}");
    assertThat(text(plan))
        .contains("NetworkPolicy")
        .doesNotContain("LoadBalancer", "hostPort", "{ports:[{protocol", "from:[]");
    assertThat(diagnostics.warnings())
        .anyMatch(warning -> warning.startsWith("compose.yaml:3: ports: not published"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "user: postgres",
        "volumes_from: [db]",
        "network_mode: 'service:db'",
        "security_opt: [seccomp=own.json]",
        "ports: ['80:1', '80:2']",
        "deploy: {mode: global-job}"
      })
  void refuses(String keys) throws IOException {
    web(keys);
    assertThat(diagnostics.errors())
        .singleElement()
        .asString()
        .matches("compose.yaml:3: \\w+: not supported: .*");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stop_signal: SIGINT",
        "restart: no",
        "container_name: my_web",
        "healthcheck: {retries: 1}",
        "networks: {default: {ipv4_address: 192.0.2.1}}",
        "volumes: [/cache]"
      })
  void warns(String keys) throws IOException {
    web(keys);
    assertThat(diagnostics.warnings()).singleElement().asString().startsWith("compose.yaml:3: ");
  }

  @Test
  void refusesVolumesThatWouldShareAPvc() throws IOException {
    web("volumes: ['a_b:/one', 'a-b:/two']", "volumes: {a_b: {}, a-b: {}}");
    assertThat(diagnostics.errors()).singleElement().asString().contains("same object name");
  }

  @Test
  void otherServicesCanAddAnAliasAndMakeAJob() throws IOException {
    assertThat(
            web(
                    "",
                    "  app: {image: app, links: ['web:www'], depends_on: {web: {condition:"
                        + " service_completed_successfully}}}")
                .objects())
        .extracting(ProjectObject::id)
        .contains("Service www", "Job web");
  }

  @Test
  void copiesOnlySmallFilesInTheProject(@TempDir Path outside) throws IOException {
    project.write("site/css/main.css", "abc");
    assertThat(text(web("volumes: ['./site:/site']")))
        .contains("data:{file-0:YWJj}", "path:css/main.css", "mountPath:/site,readOnly:true");
    Files.createSymbolicLink(
        project.directory().resolve("site/link"), Files.createFile(outside.resolve("file")));
    assertThatThrownBy(() -> web("volumes: ['./site:/site']"))
        .hasMessageContaining("not a regular file in the project");
    project.write("site/big", "x".repeat(1 << 20));
    assertThatThrownBy(() -> web("volumes: ['./site:/site']"))
        .hasMessageContaining("more than 1 MiB");
  }
}
