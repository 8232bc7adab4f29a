package kontiki.orchestrator.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;

class ObjectDescriberTest {
  @Test
  void describesObjectWithEventsOldestFirst() {
    String text =
        ObjectDescriber.describe(
            Json.parseObject(
                """
                {"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"d",
                 "labels":{"app":"x"},"uid":"u","managedFields":[{"manager":"m"}]},
                 "spec":{"restartPolicy":"Always","containers":[{"name":"a","args":["b","c"]}]}}\
                """),
            List.of(
                event("Started", "2030-01-01T00:00:30Z"), event("Pulled", "2030-01-01T00:00:10Z")),
            Instant.parse("2030-01-01T00:01:00Z"));
    assertThat(text)
        .startsWith("Name:             p\nNamespace:        d\nLabels:           app=x\n")
        .contains("  Restart Policy: Always\n")
        .contains("    Args:         b, c\n")
        .doesNotContain("manager")
        .containsSubsequence("Pulled", "50s", "Started", "30s", "told by a test");
  }

  @Test
  void keepsCaseOfUserKeys() {
    JsonObject deployment =
        Json.parseObject(
            """
            {"metadata":{"name":"d"},"spec":{"selector":{"matchLabels":{"appName":"x"}},
             "template":{"spec":{"nodeSelector":{"disk":"ssd"}}}}}
            """);
    assertThat(ObjectDescriber.describe(deployment, List.of(), Instant.EPOCH))
        .containsSubsequence("Match Labels:", " appName:", "Node Selector:", " disk:");
  }

  private static JsonObject event(String reason, String time) {
    return Json.parseObject(
        """
        {"type":"Normal","reason":"%s","message":"told by a test",
         "source":{"component":"kubelet"},"lastTimestamp":"%s"}\
        """
            .formatted(reason, time));
  }
}
