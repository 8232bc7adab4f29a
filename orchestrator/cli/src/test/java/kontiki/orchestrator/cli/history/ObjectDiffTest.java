package kontiki.orchestrator.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;

class ObjectDiffTest {
  private static List<String> between(String before, String now) {
    return ObjectDiff.between(object(before), object(now)).stream().map(Object::toString).toList();
  }

  private static JsonObject object(String text) {
    return Json.parseObject(text.replace('\'', '"'));
  }

  @Test
  void reportsEachChangedField() {
    assertThat(
            between(
                "{'spec':{'replicas':2,'paused':true},'metadata':{'resourceVersion':'1'}}",
                "{'spec':{'replicas':3,'x/y':1},'metadata':{'resourceVersion':'2'}}"))
        .containsExactly("- spec.paused: true", "  spec.replicas: 2 -> 3", "+ spec.\"x/y\": 1");
  }

  @Test
  void matchesListItemsByName() {
    assertThat(
            between(
                "{'c':[{'name':'a','image':'1'},{'name':'b','image':'1'}]}",
                "{'c':[{'name':'b','image':'2'},{'name':'a','image':'1'}]}"))
        .containsExactly("  c[b].image: \"1\" -> \"2\"");
    assertThat(between("{'c':['a','b']}", "{'c':['b']}"))
        .containsExactly("  c: [\"a\",\"b\"] -> [\"b\"]");
  }

  @Test
  void redactsSecretValues() {
    assertThat(
            between(
                "{'kind':'Secret','type':'a','data':{'k':'b2xk'}}",
                "{'kind':'Secret','type':'b','data':{'k':'bmV3'},"
                    + "'metadata':{'annotations':{'applied':'bmV3'}}}"))
        .containsExactly(
            "  data.k: \"***\" -> \"***\"", "+ metadata: \"***\"", "  type: \"a\" -> \"b\"");
  }
}
