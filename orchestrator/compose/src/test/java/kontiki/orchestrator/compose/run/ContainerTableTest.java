package kontiki.orchestrator.compose.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ProjectObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerTableTest {
  private static ProjectObject pod(String ready, int changedSeconds) {
    return new ProjectObject(
        ObjectKind.POD,
        Json.parseObject(
            """
            {"metadata": {"name": "web-1"},
             "spec": {"containers": [
               {"image": "app", "readinessProbe": {"periodSeconds": 10, "failureThreshold": 3}}]},
             "status": {"conditions": [
               {"type": "ContainersReady", "status": "%s", "lastTransitionTime": "%s"}]}}
            """
                .formatted(ready, Instant.ofEpochSecond(changedSeconds))));
  }

  private static JsonObject row(String state, String health) {
    return ContainerTable.row(pod("False", 0), Json.parseObject(state), health, "shop", List.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"running": {}}                              | healthy   | running,healthy,0,Up (healthy)
          {"running": {}}                              | starting  | running,starting,0,Up (health: starting)
          {"running": {}}                              | unhealthy | running,unhealthy,0,Up (unhealthy)
          {"terminated": {"exitCode": 3}}              | ''        | exited,,3,Exited (3)
          {"waiting": {"reason": "CrashLoopBackOff"}}  | ''        | restarting,,0,Restarting
          {"waiting": {"reason": "ContainerCreating"}} | ''        | created,,0,Created
          """)
  void describesEachState(String state, String health, String expected) {
    String template = "{{.State}},{{ .Health }},{{.ExitCode}},{{.Status}}";
    assertThat(ContainerTable.format(List.of(row(state, health)), template))
        .isEqualTo(expected + "\n");
  }

  /** The container has started at second 0, and its retries take 30 seconds. */
  @ParameterizedTest
  @CsvSource({
    "True,  5,  0,  99, healthy",
    "False, 0,  0,  30, starting",
    "False, 0,  0,  31, unhealthy",
    "False, 1,  60, 90, starting",
    "False, 1,  60, 91, unhealthy",
    "False, 40, 60, 41, unhealthy"
  })
  void aContainerIsUnhealthyAfterItsRetries(
      String ready, int changed, int startPeriod, int now, String expected) {
    JsonObject state = JsonObject.of("running", JsonObject.of("startedAt", "1970-01-01T00:00:00Z"));
    assertThat(
            ContainerTable.health(
                pod(ready, changed),
                state,
                Duration.ofSeconds(startPeriod),
                Instant.ofEpochSecond(now)))
        .isEqualTo(expected);
  }

  @Test
  void printsJsonLinesAndTables() {
    JsonObject row = row("{}", "");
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
