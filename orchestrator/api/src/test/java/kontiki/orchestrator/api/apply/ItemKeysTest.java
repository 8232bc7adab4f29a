package kontiki.orchestrator.api.apply;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.tree.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ItemKeysTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'containers':[{'name':'c','ports':[{'containerPort':80}]}]}|",
        "{'containers':[{'name':'a'},{'image':'i'}]}|",
        "{'containers':[{'image':'i'},{'image':'j'}]}|.spec.containers: duplicate entries for key"
            + " [name=\"\"]",
        "{'containers':[null]}|.spec.containers: element 0: associative list with keys may not have"
            + " a null element",
        "{'containers':[{'name':'c'},{'name':'c'}]}|.spec.containers: duplicate entries for key"
            + " [name=\"c\"]",
        "{'containers':[{'name':'c','ports':[{'containerPort':80},{'containerPort':80,'protocol':'TCP'}]}]}|.spec.containers[name=\"c\"].ports:"
            + " duplicate entries for key [containerPort=80,protocol=\"TCP\"]",
        "{'tolerations':[{'effect':'x'},{'effect':'x'}]}|"
      })
  void rejectsItemsWithMissingOrDuplicateKeys(String spec, String problem) {
    var pod = Json.parseObject("{\"spec\":" + spec.replace('\'', '"') + "}");
    var problems = ItemKeys.problems(BuiltinSchemas.struct("core/v1", "Pod"), pod);
    if (problem == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).containsExactly(problem);
    }
  }
}
