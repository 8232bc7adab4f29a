package kontiki.orchestrator.compose.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.objects.ComposeMetadata;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceStatusTest {
  private static ProjectObject object(ObjectKind kind, String yaml) {
    return new ProjectObject(
        kind,
        (JsonObject)
            Objects.requireNonNull(
                Yaml.parseAll(yaml.getBytes(UTF_8), JsonLimits.TRUSTED).getFirst()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          state: {waiting: {reason: ContainerCreating}}                  | false | starting
          state: {waiting: {reason: ImagePullBackOff, message: denied}}  | true  | ImagePullBackOff: denied
          restartCount: 5, state: {running: {}}                          | false | waiting for the health check
          restartCount: 1, state: {terminated: {exitCode: 7}}            | false | exited with code 7
          restartCount: 3, state: {terminated: {exitCode: 0}}            | true  | set restart to no
          name: copy-image-files, state: {terminated: {exitCode: 128}}   | false | nocopy
          """)
  void explainsAContainer(String container, boolean failed, String description) {
    ServiceStatus status =
        new ServiceStatus(
            object(ObjectKind.DEPLOYMENT, "spec: {replicas: 1}"),
            List.of(object(ObjectKind.POD, "status: {containerStatuses: [{" + container + "}]}")));
    assertThat(status.hasFailed()).isEqualTo(failed);
    assertThat(status.describe()).contains(description);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          active: 2                       | true  | false | false | ready
          succeeded: 1                    | true  | false | true  | ready
          succeeded: 2                    | true  | false | true  | exited with code 0
          failed: 1, failedIndexes: "0"   | false | true  | true  | running
          """)
  void aJobOfTwoServersIsReadyWhileItRuns(
      String counts, boolean ready, boolean failed, boolean runsAgain, String description) {
    ProjectObject job =
        object(
            ObjectKind.JOB,
            "{metadata: {annotations: {%s: '3'}}, spec: {completions: 2}, status: {%s}}"
                .formatted(ComposeMetadata.MIN_READY_SECONDS, counts));
    ProjectObject pod =
        object(
            ObjectKind.POD,
            "status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}");
    int running = (int) (2 - job.number("status", "succeeded") - job.number("status", "failed"));
    ServiceStatus status = new ServiceStatus(job, Collections.nCopies(running, pod));
    assertThat(status.isReady()).isEqualTo(ready);
    assertThat(status.hasFailed()).isEqualTo(failed);
    assertThat(ServiceStatus.needsNewRun(job)).isEqualTo(runsAgain);
    assertThat(status.describe()).isEqualTo(description);
  }

  @ParameterizedTest
  @CsvSource({"SysctlForbidden, true", "Evicted, false"})
  void failsAtTheFirstRejectedPod(String reason, boolean failed) {
    ServiceStatus status =
        new ServiceStatus(
            object(ObjectKind.DEPLOYMENT, "spec: {replicas: 1}"),
            List.of(
                object(
                    ObjectKind.POD,
                    "status: {phase: Failed, message: why, reason: " + reason + "}")));
    assertThat(status.hasFailed()).isEqualTo(failed);
    assertThat(status.describe()).isEqualTo("why");
  }
}
