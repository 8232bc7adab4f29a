package kontiki.orchestrator.api.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.apply.FieldManager;
import kontiki.orchestrator.api.apply.ItemKeys;
import kontiki.orchestrator.api.apply.ManagedFields;
import kontiki.orchestrator.api.apply.ServerSideApply;
import kontiki.orchestrator.api.apply.Versions;
import kontiki.orchestrator.api.custom.JsonPath;
import kontiki.orchestrator.api.defaults.Defaults;
import kontiki.orchestrator.api.patch.JsonPatch;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.patch.PatchException;
import kontiki.orchestrator.api.patch.StrategicMergePatch;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.validation.Validation;
import kontiki.orchestrator.api.validation.Warnings;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.yaml.Yaml;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests deliberately large requests, which a fuzzer's short inputs do not cover. */
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class LargeInputTest {
  private static List<Object> yaml(String text) {
    return Yaml.parseAll(text.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST);
  }

  private static JsonObject operation(String op, String from, String path) {
    return JsonObject.of("op", op, "from", from, "path", path);
  }

  @Test
  void aliasesRespectDepthLimit() {
    StringBuilder text = new StringBuilder("- &a0 []\n");
    for (int i = 1; i <= 60; i++) {
      text.append("- &a").append(i).append(' ').append("[".repeat(400));
      text.append("*a").append(i - 1).append("]".repeat(400)).append('\n');
    }
    assertThatThrownBy(() -> yaml(text.toString()))
        .isInstanceOf(TreeSyntaxException.class)
        .hasMessage("the document is nested more than 500 deep");
  }

  @Test
  void aliasesRespectSizeLimit() {
    String text = "- &a " + "x".repeat(100_000) + "\n" + "- *a\n".repeat(100_000);
    assertThatThrownBy(() -> yaml(text))
        .isInstanceOf(TreeSyntaxException.class)
        .hasMessageContaining("aliases copy more than");
  }

  @Test
  void parsesLongNumbersAndKeysQuickly() {
    String digits = "9".repeat(500_000);
    assertThat(yaml(digits)).containsExactly(digits);
    String wide = "? " + "k".repeat(300_000) + "\n: {" + "a: [], ".repeat(40_000) + "}\n";
    assertThat(yaml(wide)).hasSize(1);
  }

  /**
   * An object at the depth limit of any request format must be readable from the datastore,
   * including its managedFields.
   */
  @Test
  void acceptedObjectsCanBeReadBack() {
    String deepest = "{\"a\":".repeat(500) + "1" + "}".repeat(500);
    JsonObject object = (JsonObject) yaml(deepest).getFirst();
    assertThat(Json.parseObject(deepest)).isEqualTo(object);
    assertThatThrownBy(() -> yaml("[" + deepest + "]")).isInstanceOf(TreeSyntaxException.class);
    ManagedFields.track(
        Versions.same(null), null, object, FieldManager.update("a", "b", ""), Instant.EPOCH);
    assertThat(Json.parseObject(Json.write(object), JsonLimits.TRUSTED)).isEqualTo(object);
  }

  @Test
  void jsonPatchesRespectCopyAndDepthLimits() {
    JsonObject object = JsonObject.of("a", new JsonObject(), "b", new JsonObject());
    JsonArray copies = new JsonArray();
    JsonArray moves = new JsonArray();
    for (int i = 0; i < 2_000; i++) {
      copies.add(operation("copy", "/a", "/a/" + i));
      moves.add(JsonObject.of("op", "add", "path", "/b", "value", new JsonObject()));
      moves.add(operation("move", "/a", "/b/c"));
      moves.add(operation("move", "/b", "/a"));
    }
    assertThatThrownBy(() -> JsonPatch.apply(object, copies)).isInstanceOf(PatchException.class);
    assertThatThrownBy(() -> JsonPatch.apply(object, moves))
        .isInstanceOf(PatchException.class)
        .hasMessage("the patched object is nested deeper than 500 levels");
  }

  @Test
  void removesManyKeysQuickly() {
    JsonObject many = new JsonObject();
    JsonObject nulls = new JsonObject();
    JsonArray removals = new JsonArray();
    for (int i = 0; i < 30_000; i++) {
      many.put("k" + i, "");
      nulls.put("k" + i, null);
      if (i % 10 == 0) {
        removals.add(JsonObject.of("op", "remove", "path", "/k" + i));
      }
    }
    assertThat(MergePatch.apply(many, nulls).isEmpty()).isTrue();
    assertThat(StrategicMergePatch.apply(BuiltinSchemas.forKind("v1", "Pod"), many, nulls).size())
        .isZero();
    assertThat(JsonPatch.apply(many, removals).size()).isEqualTo(27_000);
  }

  @Test
  void mergesLongListsQuickly() {
    JsonArray items = new JsonArray();
    JsonArray patched = new JsonArray();
    JsonArray order = new JsonArray();
    JsonArray finalizers = new JsonArray();
    for (int i = 0; i < 60_000; i++) {
      int reversed = 59_999 - i;
      items.append(JsonObject.of("ip", "a" + i));
      patched.append(
          reversed % 3 == 0
              ? JsonObject.of("$patch", "delete", "ip", "a" + reversed)
              : JsonObject.of("ip", "a" + reversed, "hostnames", JsonArray.of("h")));
      order.append(JsonObject.of("ip", "a" + reversed));
      finalizers.append("f" + i);
    }
    JsonObject pod =
        JsonObject.of(
            "metadata", JsonObject.of("finalizers", finalizers),
            "spec", JsonObject.of("hostAliases", items));
    JsonObject patch =
        JsonObject.of(
            "metadata",
            JsonObject.of("$deleteFromPrimitiveList/finalizers", finalizers),
            "spec",
            JsonObject.of("hostAliases", patched, "$setElementOrder/hostAliases", order));
    JsonObject merged = StrategicMergePatch.apply(BuiltinSchemas.forKind("v1", "Pod"), pod, patch);
    List<JsonObject> aliases = merged.ensureObject("spec").objects("hostAliases");
    assertThat(aliases).hasSize(40_000);
    assertThat(aliases.getFirst().string("ip")).isEqualTo("a59999");
    assertThat(merged.ensureObject("metadata").strings("finalizers")).isEmpty();
  }

  @Test
  void appliesAndValidatesLongListsQuickly() {
    JsonObject container = JsonObject.of("name", "c", "image", "i:1");
    JsonObject spec = JsonObject.of("containers", JsonArray.of(container));
    for (int i = 0; i < 20_000; i++) {
      spec.ensureList("volumes").append(JsonObject.of("name", "v" + i));
      container
          .ensureList("volumeMounts")
          .append(JsonObject.of("name", "v" + i, "mountPath", "/m" + i));
      container.ensureList("env").append(JsonObject.of("name", "E" + i));
      container.ensureList("ports").append(JsonObject.of("containerPort", i + 1, "name", "p" + i));
    }
    StructType type = BuiltinSchemas.struct("core/v1", "Pod");
    UnaryOperator<JsonObject> canonical =
        object -> Defaults.apply(type, TypedReader.read(type, object));
    JsonObject pod =
        canonical.apply(
            JsonObject.of("metadata", JsonObject.of("name", "p", "namespace", "n"), "spec", spec));
    assertThat(Validation.create(type, pod)).isEmpty();
    assertThat(Validation.update(type, pod, pod.deepCopy())).isEmpty();
    assertThat(Warnings.of(type, pod, null)).isEmpty();
    JsonObject wanted = JsonObject.of("spec", JsonObject.of("volumes", spec.get("volumes")));
    FieldManager manager = FieldManager.apply("ann", "v1", "");
    assertThat(ItemKeys.problems(type, wanted)).isEmpty();
    assertThat(
            ServerSideApply.apply(
                Versions.same(type),
                pod,
                wanted,
                manager,
                List.of(),
                canonical,
                false,
                Instant.EPOCH))
        .isInstanceOf(ServerSideApply.Applied.class);
  }

  @Test
  void rejectsLongNames() {
    assertThat(Names.dnsSubdomain("a.".repeat(500_000))).hasSize(2);
    assertThat(JsonPath.parse("." + "a".repeat(500_000)).fields()).hasSize(1);
  }

  @Test
  void findsOverlapOfLongJobIndexListsQuickly() {
    StringBuilder even = new StringBuilder();
    StringBuilder odd = new StringBuilder();
    for (int i = 0; i < 99_998; i += 2) {
      even.append(i).append(',');
      odd.append(i + 1).append(',');
    }
    JsonObject old =
        JsonObject.of(
            "spec",
            JsonObject.of(
                "completionMode", "Indexed", "completions", 100_000L, "backoffLimitPerIndex", 1L));
    JsonObject job = old.deepCopy();
    job.put(
        "status",
        JsonObject.of("completedIndexes", even + "99999", "failedIndexes", odd + "99999"));

    assertThat(Validation.status(BuiltinSchemas.forKind("batch/v1", "Job"), job, old))
        .anyMatch(error -> error.text().endsWith("overlap at index: 99999"));
  }
}
