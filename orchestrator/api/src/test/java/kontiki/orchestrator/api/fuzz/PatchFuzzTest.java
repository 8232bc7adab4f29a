package kontiki.orchestrator.api.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import kontiki.orchestrator.api.apply.FieldManager;
import kontiki.orchestrator.api.apply.ItemKeys;
import kontiki.orchestrator.api.apply.ManagedFields;
import kontiki.orchestrator.api.apply.ServerSideApply;
import kontiki.orchestrator.api.apply.Versions;
import kontiki.orchestrator.api.patch.JsonPatch;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.patch.PatchException;
import kontiki.orchestrator.api.patch.StrategicMergePatch;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Timeout;

/** Checks that any patch yields a result that can be stored and leaves its arguments unmodified. */
@Timeout(20)
class PatchFuzzTest {
  private static final StructType POD = BuiltinSchemas.forKind("v1", "Pod");
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final FieldManager ANN = FieldManager.apply("ann", "v1", "");
  private static final FieldManager BOB = FieldManager.apply("bob", "v1", "");
  private static final FieldManager CAT = FieldManager.update("cat", "v1", "");

  private static JsonObject patched(JsonDocumentPair input, Supplier<JsonObject> patch) {
    String before = input.toString();
    JsonObject result = patch.get();
    assertThat(input).hasToString(before);
    Object stored = Json.parse(Json.write(result), JsonLimits.TRUSTED);
    assertThat(Json.parse(Json.write(stored), JsonLimits.TRUSTED)).isEqualTo(stored);
    return result;
  }

  @FuzzTest
  void jsonPatch(byte[] objectAndPatch) {
    JsonDocumentPair input = JsonDocumentPair.of(objectAndPatch);
    if (input != null) {
      try {
        patched(input, () -> JsonPatch.apply(input.first(), input.second()));
      } catch (PatchException refused) {
        assertThat(refused).hasMessageNotContaining("null");
      }
    }
  }

  @FuzzTest
  void mergePatch(byte[] objectAndPatch) {
    JsonDocumentPair input = JsonDocumentPair.of(objectAndPatch);
    if (input != null && input.second() instanceof JsonObject patch) {
      JsonObject once = patched(input, () -> MergePatch.apply(input.first(), patch));
      assertThat(MergePatch.apply(once, patch)).isEqualTo(once);
    }
  }

  @FuzzTest
  void strategicMergePatch(byte[] objectAndPatch) {
    JsonDocumentPair input = JsonDocumentPair.of(objectAndPatch);
    if (input != null && input.second() instanceof JsonObject patch) {
      try {
        patched(input, () -> StrategicMergePatch.apply(POD, input.first(), patch));
      } catch (PatchException refused) {
        assertThat(refused.reason()).isNotNull();
      }
    }
  }

  /** Two managers each apply a document. Reapplying the second must be a no-op. */
  @FuzzTest
  void apply(byte[] twoConfigurations) {
    JsonDocumentPair input = JsonDocumentPair.of(twoConfigurations);
    if (input != null
        && input.second() instanceof JsonObject config
        && ItemKeys.problems(POD, input.first()).isEmpty()
        && ItemKeys.problems(POD, config).isEmpty()) {
      try {
        JsonObject one = applied(null, TypedReader.read(POD, input.first()), ANN);
        JsonObject wanted = TypedReader.read(POD, config);
        JsonObject two = patched(input, () -> applied(one, wanted, BOB));
        assertThat(applied(two, wanted, BOB)).isEqualTo(two);
      } catch (TypeMismatchException refused) {
        assertThat(refused.getMessage()).isNotEmpty();
      }
    }
  }

  /** An update sets client-supplied managedFields, and other managers then apply on top of them. */
  @FuzzTest
  void managedFields(byte[] objectAndConfiguration) {
    JsonDocumentPair input = JsonDocumentPair.of(objectAndConfiguration);
    if (input != null && input.second() instanceof JsonObject config) {
      try {
        JsonObject updated = TypedReader.read(POD, input.first());
        ManagedFields.track(Versions.same(POD), null, updated, CAT, NOW);
        ServerSideApply.Outcome outcome = apply(updated, TypedReader.read(POD, config), BOB, false);
        if (outcome instanceof ServerSideApply.Conflicts conflicts) {
          assertThat(conflicts.message()).startsWith("Apply failed with ");
        }
        assertThat(applied(updated, config, BOB).object("metadata")).isNotNull();
      } catch (TypeMismatchException refused) {
        assertThat(refused.getMessage()).isNotEmpty();
      }
    }
  }

  private static JsonObject applied(JsonObject live, JsonObject config, FieldManager manager) {
    return ((ServerSideApply.Applied) apply(live, config, manager, true)).object();
  }

  private static ServerSideApply.Outcome apply(
      JsonObject live, JsonObject config, FieldManager manager, boolean force) {
    return ServerSideApply.apply(
        Versions.same(POD),
        live,
        config,
        manager,
        List.of(),
        merged -> TypedReader.read(POD, merged),
        force,
        NOW);
  }
}
