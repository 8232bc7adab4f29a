package kontiki.orchestrator.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;

class ObjectPrinterTest {
  @Test
  void namesAnUnnamedObjectAsKubectlDoes() {
    JsonObject object = new JsonObject().put("apiVersion", "v1").put("kind", "ConfigMap");
    assertThat(ObjectPrinter.name(object)).isEqualTo("configmap/<unknown>");
  }
}
