package kontiki.orchestrator.apiserver.admission.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;

class StoredMatchConditionTest {
  @Test
  void conditionThatNoLongerCompilesFailsInsteadOfRemovingTheWebhook() {
    JsonObject condition =
        JsonObject.of("name", "a", "expression", "[1]" + ".map(x,{x:x})".repeat(8) + ".size()==1");
    JsonObject stored =
        JsonObject.of("name", "check.example.com")
            .put("clientConfig", JsonObject.of("url", "https://127.0.0.1/check"))
            .put("matchConditions", JsonArray.copyOf(List.of(condition)));

    assertThat(AdmissionWebhook.of("checks/0", stored).scope().conditions().apply(_ -> null))
        .isInstanceOfSatisfying(
            MatchConditions.Outcome.Failed.class,
            failed -> assertThat(failed.message()).contains("check.example.com", "too complex"));
  }
}
