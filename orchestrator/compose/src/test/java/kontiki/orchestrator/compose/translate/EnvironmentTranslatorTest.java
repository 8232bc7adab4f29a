package kontiki.orchestrator.compose.translate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.TestProject;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import kontiki.orchestrator.compose.translate.ProjectTranslator.LiveState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentTranslatorTest {
  private final TestProject project;

  EnvironmentTranslatorTest(@TempDir Path directory) {
    project = new TestProject(directory);
  }

  /** Translates a service, in whose keys and files WORD stands for the password. */
  private ServicePlan web(String keys, String password, List<ProjectObject> live)
      throws IOException {
    project
        .write(".env", "DB_PASSWORD=" + password)
        .write("app.env", "A=" + password)
        .web(
            keys.replace("=WORD", "=" + password).replace(" WORD", " " + password),
            "secrets: {key: {environment: DB_PASSWORD}}",
            "configs: {site: {file: app.env}}");
    var options =
        new ProjectTranslator.Options(
            BindMounts.COPY, "1Gi", Map.of(), new LiveState(Map.of(), live), false);
    return ProjectTranslator.translate(project.load(), options, new Diagnostics()).getFirst();
  }

  private static List<ProjectObject> secrets(ServicePlan plan) {
    return plan.objects().stream().filter(one -> one.kind() == ObjectKind.SECRET).toList();
  }

  private static String visible(ServicePlan plan) {
    return plan.objects().stream()
        .map(one -> one.kind() == ObjectKind.SECRET ? one.json().get("metadata") : one.json())
        .toList()
        .toString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "environment: [A=WORD]",
        "env_file: app.env",
        "secrets: [key]",
        "configs: [site]",
        "volumes: ['./app.env:/a', './.env:/b']",
        "command: redis-server --requirepass WORD",
        "entrypoint: 'app -p${DB_PASSWORD}'",
        "command: 'app postgres://app:a=WORD@db/app'",
        "environment: [ROOT_PW=WORD], healthcheck: {test: [CMD, ping, -a, WORD]}",
        "healthcheck: {test: 'ping -p${DB_PASSWORD}'}",
        "post_start: [{command: 'a ${DB_PASSWORD}'}], pre_stop: [{command: 'b ${DB_PASSWORD}'}]"
      })
  void onlyTheDataOfSecretsDependsOnAPassword(String keys) throws IOException {
    ServicePlan first = web(keys, "first-guess", List.of());
    assertThat(visible(web(keys, "other-guess", List.of()))).isEqualTo(visible(first));

    assertThat(web(keys, "first-guess", secrets(first))).isEqualTo(first);
    ServicePlan changed = web(keys, "other-guess", secrets(first));
    assertThat(changed.workload()).isNotEqualTo(first.workload());
    assertThat(secrets(changed))
        .extracting(ProjectObject::name)
        .doesNotHaveDuplicates()
        .doesNotContainAnyElementsOf(secrets(first).stream().map(ProjectObject::name).toList());
    assertThat(web(keys, "other-guess", secrets(changed))).isEqualTo(changed);
  }

  @Test
  void aHiddenHealthCheckGetsItsWordsUnchanged() throws IOException, InterruptedException {
    ServicePlan plan =
        web(
            "healthcheck: {test: [CMD, printf, '<%s>', --password, 'a $$(b) $$$$ \"*', '']}",
            "", List.of());
    JsonObject container =
        plan.workload().objects("spec", "template", "spec", "containers").getFirst();
    var check =
        new ProcessBuilder(container.objectOrEmpty("readinessProbe", "exec").strings("command"));
    JsonObject data = secrets(plan).getFirst().json().objectOrEmpty("data");
    for (String name : data.keys()) {
      check
          .environment()
          .put(name, new String(Base64.getDecoder().decode(data.string(name, "")), UTF_8));
    }
    Process process = check.start();
    assertThat(process.getInputStream()).hasContent("<--password><a $(b) $$ \"*><>");
    assertThat(process.waitFor()).isZero();
  }
}
