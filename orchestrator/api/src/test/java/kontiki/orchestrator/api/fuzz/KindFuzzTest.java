package kontiki.orchestrator.api.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.defaults.Defaults;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.table.TableLayout;
import kontiki.orchestrator.api.table.Tables;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.Validation;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that all kind-specific code handles arbitrary well-formed objects of every built-in kind.
 */
@Timeout(20)
class KindFuzzTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final List<ResourceType> TYPES = ResourceCatalog.builtin().types();
  private static final int ROUNDS = 100;
  private static final int MAX_LENGTH = 500;

  /** Protobuf does not distinguish an empty list from an absent one. */
  private static JsonObject overTheWire(JsonObject object) {
    return KubernetesProtobuf.decode(KubernetesProtobuf.encode(object));
  }

  /** Runs generated inputs for each kind, as the fuzzer would at the start. */
  @ParameterizedTest
  @MethodSource("types")
  void kind(ResourceType kind) {
    Random random = new Random(kind.kind().hashCode());
    byte[] choices = new byte[MAX_LENGTH];
    for (int round = 0; round < ROUNDS; round++) {
      random.nextBytes(choices);
      cope(kind, new FuzzObjectGenerator(choices));
    }
  }

  static List<ResourceType> types() {
    return TYPES;
  }

  @FuzzTest
  void builtin(byte[] choices) {
    FuzzObjectGenerator maker = new FuzzObjectGenerator(choices);
    cope(maker.pick(TYPES), maker);
  }

  private static void cope(ResourceType kind, FuzzObjectGenerator maker) {
    StructType type = BuiltinSchemas.forKind(kind.apiVersion(), kind.kind());
    JsonObject object;
    try {
      object = TypedReader.read(type, maker.generate(kind, type));
    } catch (TypeMismatchException refused) {
      assertThat(refused.getMessage()).isNotEmpty();
      return;
    }
    JsonObject complete = Defaults.apply(type, object);
    assertThat(Defaults.apply(type, complete.deepCopy())).isEqualTo(complete);
    JsonObject received = overTheWire(complete);
    assertThat(overTheWire(received)).isEqualTo(received);
    List<FieldError> errors = Validation.create(type, complete);
    assertThat(errors).allSatisfy(error -> assertThat(error.text()).isNotEmpty());
    if (errors.isEmpty()) {
      assertThat(Validation.update(type, complete, complete.deepCopy())).isEmpty();
    }
    TableLayout table = Tables.of(kind.group(), kind.kind());
    assertThat(table.cells(complete, NOW).size()).isGreaterThanOrEqualTo(table.columns().size());
  }
}
