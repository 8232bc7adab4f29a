package kontiki.orchestrator.api.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.api.yaml.Yaml;
import org.junit.jupiter.api.Timeout;

/** Checks that every document that parses survives a round trip unchanged. */
@Timeout(20)
class DocumentFuzzTest {
  /**
   * Returns the tree as read back from the datastore, with numbers normalized by JSON
   * serialization.
   */
  private static Object stored(Object tree) {
    return Json.parse(Json.write(tree), JsonLimits.TRUSTED);
  }

  /** Trusted input uses a separate fast parser, which must produce the same result. */
  private static Object read(byte[] document, JsonLimits limits) {
    try {
      return List.of(Optional.ofNullable(Json.parse(document, limits)));
    } catch (TreeSyntaxException refused) {
      return "refused";
    }
  }

  @FuzzTest
  void json(byte[] document) {
    JsonLimits trusted = JsonLimits.TRUSTED;
    assertThat(read(document, trusted))
        .isEqualTo(
            read(document, new JsonLimits(trusted.depth(), trusted.bytes() + 1, trusted.keys())));
    Object tree;
    try {
      tree = Json.parse(document);
    } catch (TreeSyntaxException refused) {
      return;
    }
    Object stored = stored(tree);
    assertThat(stored(stored)).isEqualTo(stored);
    assertThat(Json.parse(Json.writeIndented(tree), JsonLimits.TRUSTED)).isEqualTo(stored);
  }

  @FuzzTest
  void yaml(byte[] text) {
    List<Object> documents;
    try {
      documents = Yaml.parseAll(text, JsonLimits.REQUEST);
    } catch (TreeSyntaxException refused) {
      return;
    }
    for (Object document : documents) {
      Object stored = stored(document);
      byte[] written = Yaml.write(stored).getBytes(StandardCharsets.UTF_8);
      assertThat(Yaml.parseAll(written, JsonLimits.TRUSTED))
          .as(() -> new String(written, StandardCharsets.UTF_8))
          .containsExactly(stored);
    }
  }

  @FuzzTest
  void protobuf(byte[] message) {
    JsonObject object;
    try {
      object = KubernetesProtobuf.decode(message);
    } catch (TreeSyntaxException refused) {
      return;
    }
    byte[] encoded = KubernetesProtobuf.encode(object);
    assertThat(KubernetesProtobuf.decode(encoded)).isEqualTo(object);
    assertThat(stored(object)).isInstanceOf(JsonObject.class);
    JsonObject canonical;
    try {
      canonical =
          TypedReader.read(
              BuiltinSchemas.forKind(object.string("apiVersion", ""), object.string("kind", "")),
              object);
    } catch (TypeMismatchException refused) {
      return;
    }
    assertThat(KubernetesProtobuf.decode(KubernetesProtobuf.encode(canonical)))
        .isEqualTo(canonical);
  }
}
