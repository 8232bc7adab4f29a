package kontiki.orchestrator.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;

class FieldManagersTest {
  private static final String MANAGER =
      "{'manager':'%s','time':'2026-01-01T00:00:00Z','fieldsV1':{%s}}";

  private static JsonObject managedBy(String... managers) {
    String object = "{'metadata':{'managedFields':[" + String.join(",", managers) + "]}}";
    return Json.parseObject(object.replace('\'', '"'));
  }

  @Test
  void managerThatLosesFieldInSameSecondIsNotWriter() {
    JsonObject before = managedBy(MANAGER.formatted("create", "'f:a':{},'f:b':{}"));
    JsonObject now =
        managedBy(MANAGER.formatted("create", "'f:a':{}"), MANAGER.formatted("set", "'f:b':{}"));
    assertThat(FieldManagers.writer(before, now).orElseThrow().string("manager")).isEqualTo("set");
  }
}
