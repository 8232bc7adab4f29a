package kontiki.orchestrator.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogQueryTest {
  private static final LogQuery EVERYTHING = LogQuery.parse(Map.of());

  @ParameterizedTest
  @CsvSource({
    "Deployment/web, ReplicaSet, web-5d4f, true",
    "Deployment/web, ReplicaSet, web-api-5d4f, false",
    "ReplicaSet/web-5d4f, ReplicaSet, web-5d4f, true",
    "StatefulSet/web, DaemonSet, web, false",
    "CronJob/report, Job, report-29000000, true",
    "CronJob/report, Job, report-2-29000000, false",
    "Job/report, '', '', false"
  })
  void selectsPodsByTheirOwner(String owner, String kind, String name, boolean expected) {
    Map<String, String> labels = Map.of("pod-template-hash", "5d4f");
    assertThat(EVERYTHING.with("owner", owner).selectsPod("p", labels::get, kind, name))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "grep, x, unknown parameter",
    "tailLines, 100001, between 0 and 100000",
    "sinceTime, yesterday, RFC 3339",
    "follow, yes, true or false",
    "owner, web, KIND/NAME",
    "field, level, KEY=VALUE",
    "labelSelector, a in, ''",
    "pattern, (, missing closing )"
  })
  void rejectsInvalidParameters(String name, String value, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EVERYTHING.with(name, value))
        .withMessageContaining(message);
  }

  @Test
  void aRequestKeepsItsScopeAndQuery() {
    LogQuery query = LogQuery.parse(Map.of("field", List.of("a=1", "b=2"), "pod", List.of("p")));
    NodeLogRequest parsed =
        NodeLogRequest.parse(
            new NodeLogRequest("u", LogScope.of(Map.of("shop", "1")), query).toJson());
    assertThat(parsed.query().parameters()).isEqualTo(query.parameters());
    assertThat(parsed.scope().includes("shop", "1")).isTrue();
    assertThat(parsed.scope().includes("shop", "0")).isFalse();
    assertThat(parsed.scope().includes("shop", "")).isFalse();
    assertThat(parsed.scope().includes("bank", "1")).isFalse();
    assertThat(NodeLogRequest.parse("{}".getBytes(UTF_8)).scope().includes("shop", "1")).isFalse();
  }
}
