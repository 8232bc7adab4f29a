package kontiki.orchestrator.api.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;

class ApplyConfigurationMergerTest {
  private static final StructType POD = BuiltinSchemas.struct("core/v1", "Pod");

  private static JsonObject json(String text) {
    return Json.parseObject(text.replace('\'', '"'));
  }

  @Test
  void keepsUnspecifiedFields() {
    JsonObject pod =
        json("{'metadata':{'labels':{'a':'1'}},'spec':{'containers':[{'name':'a','image':'x'}]}}");
    JsonObject laid =
        ApplyConfigurationMerger.merge(
            POD,
            pod,
            json(
                "{'metadata':{'labels':{'b':'2'}},'spec':{'containers':[{'name':'a','tty':true},"
                    + "{'name':'b'}]}}"));
    assertThat(laid)
        .isEqualTo(
            json(
                "{'metadata':{'labels':{'a':'1','b':'2'}},'spec':{'containers':[{'name':'a','image':'x',"
                    + "'tty':true},{'name':'b'}]}}"));
  }

  /** As in Kubernetes, this also applies inside a new list item. */
  @Test
  void rejectsMutationOfAtomicFields() {
    JsonObject arguments = json("{'spec':{'containers':[{'name':'a','args':['b']}]}}");
    assertThatThrownBy(() -> ApplyConfigurationMerger.merge(POD, json("{}"), arguments))
        .hasMessage(
            "error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps"
                + " or structs: .spec.containers[0].args");
  }
}
