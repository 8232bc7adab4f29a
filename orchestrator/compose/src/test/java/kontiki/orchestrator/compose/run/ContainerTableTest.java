package kontiki.orchestrator.compose.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ProjectObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerTableTest {
  private static JsonObject row(String state, String ready) {
    JsonObject pod =
        Json.parseObject(
            """
            {"metadata": {"name": "web-1"},
             "spec": {"containers": [{"image": "app", "readinessProbe": {}}]},
             "status": {"conditions": [{"type": "Ready", "status": "%s"}]}}
            """
                .formatted(ready));
    return ContainerTable.row(
        new ProjectObject(ObjectKind.POD, pod), Json.parseObject(state), "shop", List.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"running": {}}                              | True  | running,healthy,0,Up (healthy)
          {"running": {}}                              | False | running,starting,0,Up (health: starting)
          {"terminated": {"exitCode": 3}}              | False | exited,,3,Exited (3)
          {"waiting": {"reason": "CrashLoopBackOff"}}  | False | restarting,,0,Restarting
          {"waiting": {"reason": "ContainerCreating"}} | False | created,,0,Created
          """)
  void describesEachState(String state, String ready, String expected) {
    String template = "{{.State}},{{ .Health }},{{.ExitCode}},{{.Status}}";
    assertThat(ContainerTable.format(List.of(row(state, ready)), template))
        .isEqualTo(expected + "\n");
  }

  @Test
  void printsJsonLinesAndTables() {
    JsonObject row = row("{}", "False");
    assertThat(ContainerTable.format(List.of(row, row), "json").lines().map(Json::parseObject))
        .containsExactly(row, row);
    assertThat(ContainerTable.format(List.of(row), "table {{.Name}}\\t{{.Image}}"))
        .matches("NAME +IMAGE\nweb-1 +app\n");
  }

  @Test
  void refusesOtherActionsEvenWithoutRows() {
    assertThatThrownBy(() -> ContainerTable.format(List.of(), "{{if .Name}}"))
        .hasMessageContaining("{{if .Name}} is not supported");
  }
}
