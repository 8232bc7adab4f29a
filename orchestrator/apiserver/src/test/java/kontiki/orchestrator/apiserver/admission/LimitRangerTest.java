package kontiki.orchestrator.apiserver.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LimitRangerTest {
  private static JsonObject tree(String yaml) {
    return Yaml.parseObject(
        yaml.getBytes(StandardCharsets.UTF_8), JsonLimits.TRUSTED, duplicate -> {});
  }

  @Test
  void appliesContainerDefaults() {
    JsonObject pod =
        tree(
            """
            spec:
              initContainers: [{name: i}]
              containers:
              - {name: a, resources: {requests: {cpu: 50m}}}
              - {name: b, resources: {requests: {cpu: 1, memory: 1Gi}, limits: {cpu: 2}}}
            """);
    JsonObject item =
        tree("{type: Container, defaultRequest: {cpu: 100m, memory: 64Mi}, default: {cpu: 200m}}");
    LimitRanger.applyDefaults(pod, List.of(item));
    assertThat(pod.ensureObject("spec"))
        .isEqualTo(
            tree(
                """
                initContainers:
                - name: i
                  resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {cpu: 200m}}
                containers:
                - name: a
                  resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {cpu: 200m}}
                - {name: b, resources: {requests: {cpu: 1, memory: 1Gi}, limits: {cpu: 2}}}
                """));
    assertThat(pod.stringAt("metadata", "annotations", LimitRanger.ANNOTATION))
        .isEqualTo(
            "LimitRanger plugin set: memory request for container a; cpu limit for container a;"
                + " cpu, memory request for init container i; cpu limit for init container i");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "min: {cpu: 100m} | {requests: {cpu: 100m}} | ''",
        "min: {cpu: 100m} | {} | minimum cpu usage per Container is 100m.  No request is specified",
        "min: {cpu: 100m} | {requests: {cpu: 50m}} | minimum cpu usage per Container is 100m, but"
            + " request is 50m",
        "min: {cpu: 100m} | {requests: {cpu: 1}, limits: {cpu: 50m}} | minimum cpu usage per"
            + " Container is 100m, but limit is 50m",
        "max: {memory: 1Gi} | {limits: {memory: 1Gi}} | ''",
        "max: {memory: 1Gi} | {} | maximum memory usage per Container is 1Gi.  No limit is"
            + " specified",
        "max: {memory: 1Gi} | {limits: {memory: 2Gi}} | maximum memory usage per Container is 1Gi,"
            + " but limit is 2Gi",
        "max: {memory: 1Gi} | {requests: {memory: 3Gi}, limits: {memory: 1Gi}} | maximum memory"
            + " usage per Container is 1Gi, but request is 3Gi",
        "maxLimitRequestRatio: {cpu: 2} | {requests: {cpu: 1}, limits: {cpu: 2}} | ''",
        "maxLimitRequestRatio: {cpu: 2} | {requests: {cpu: 1}, limits: {cpu: 3}} | cpu max limit to"
            + " request ratio per Container is 2, but provided ratio is 3.000000",
        "maxLimitRequestRatio: {cpu: 2} | {limits: {cpu: 3}} | cpu max limit to request ratio per"
            + " Container is 2, but no request is specified or request is 0",
      })
  void enforcesContainerLimits(String bounds, String resources, String problem) {
    JsonObject pod = tree("spec: {containers: [{name: a, resources: " + resources + "}]}");
    JsonObject item = tree(bounds).put("type", "Container");
    assertThat(String.join("; ", LimitRanger.podProblems(pod, List.of(item)))).isEqualTo(problem);
  }

  @Test
  void enforcesPodLimitsOnTotal() {
    JsonObject pod =
        tree(
            "spec: {containers: [{resources: {limits: {cpu: 1}}}, {resources: {limits: {cpu:"
                + " 2}}}]}");
    JsonObject item = tree("{type: Pod, max: {cpu: 2}}");
    assertThat(LimitRanger.podProblems(pod, List.of(item)))
        .containsExactly("maximum cpu usage per Pod is 2, but limit is 3");
  }

  @Test
  void enforcesPvcLimits() {
    JsonObject claim = tree("spec: {resources: {requests: {storage: 5Gi}}}");
    JsonObject item =
        tree("{type: PersistentVolumeClaim, min: {storage: 6Gi}, max: {storage: 4Gi}}");
    assertThat(LimitRanger.claimProblems(claim, List.of(item)))
        .containsExactly(
            "minimum storage usage per PersistentVolumeClaim is 6Gi, but request is 5Gi",
            "maximum storage usage per PersistentVolumeClaim is 4Gi, but request is 5Gi");
  }
}
