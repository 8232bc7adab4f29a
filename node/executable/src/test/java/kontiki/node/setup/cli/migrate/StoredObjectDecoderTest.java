package kontiki.node.setup.cli.migrate;

import static kontiki.node.setup.cli.migrate.KubeadmFixture.yaml;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredObjectDecoderTest {
  private static JsonObject decode(String key, byte[] value) {
    return StoredObjectDecoder.decode(RegistryKey.parse("/registry/" + key), value);
  }

  @ParameterizedTest
  @CsvSource({
    "services/specs/ns/a, core/services/ns/a",
    "services/endpoints/ns/a, core/endpoints/ns/a",
    "controllers/ns/a.b, core/replicationcontrollers/ns/a.b",
    "ingress/ns/a, networking.k8s.io/ingresses/ns/a",
    "example.com/pods/ns/a, example.com/pods/ns/a"
  })
  void translatesKeys(String source, String target) {
    assertThat(RegistryKey.parse("/registry/" + source).targetKey())
        .isEqualTo("/registry/" + target);
  }

  @Test
  void copiesTheSharedSettingsOfAStoredCrdToEachVersion() {
    JsonObject stored =
        yaml(
            """
            apiVersion: apiextensions.k8s.io/v1beta1
            kind: CustomResourceDefinition
            metadata: {name: a.example.com}
            spec:
              version: v1
              versions: [{name: v1}, {name: v2}]
              validation: {openAPIV3Schema: {type: object}}
              additionalPrinterColumns: [{name: A, type: string, JSONPath: .a}]
              conversion: {strategy: Webhook, webhookClientConfig: {service: {name: hook}}}
            """);

    JsonObject spec =
        decode("apiextensions.k8s.io/customresourcedefinitions/a.example.com", Json.write(stored))
            .ensureObject("spec");

    assertThat(spec.objects("versions"))
        .hasSize(2)
        .allSatisfy(version -> {
          assertThat(version.stringAt("schema", "openAPIV3Schema", "type")).isEqualTo("object");
          assertThat(version.objects("additionalPrinterColumns"))
              .containsExactly(yaml("{name: A, type: string, jsonPath: .a}"));
        });
    assertThat(spec.stringAt("conversion", "webhook", "clientConfig", "service", "name"))
        .isEqualTo("hook");
  }

  @Test
  void anUnknownProtobufFieldMustBeEmpty() {
    byte[] message = KubernetesProtobuf.message(KubeadmFixture.protobuf(KubeadmFixture.SECRET));
    byte tag = (15 << 3) | 2;
    byte[] empty =
        KubernetesProtobuf.encode(Bytes.concat(message, new byte[] {tag, 0}), "v1", "Secret");
    byte[] set =
        KubernetesProtobuf.encode(Bytes.concat(message, new byte[] {tag, 1, 'x'}), "v1", "Secret");

    assertThat(decode("secrets/default/password", empty)).isEqualTo(yaml(KubeadmFixture.SECRET));
    assertThatThrownBy(() -> decode("secrets/default/password", set))
        .hasMessage("unknown field number 15 in Secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "apiVersion: policy/v1beta1, metadata: {namespace: ns, name: a} | stored as policy/v1beta1",
        "apiVersion: policy/v1, metadata: {namespace: ns, name: a}, x: 1 | the field x",
        "apiVersion: policy/v1, metadata: {namespace: ns, name: b} | not the object"
      })
  void refusesWhatWouldChange(String fields, String reason) {
    byte[] value = Json.write(yaml("{kind: PodDisruptionBudget, " + fields + "}"));

    assertThatThrownBy(() -> decode("poddisruptionbudgets/ns/a", value))
        .hasMessageContaining(reason);
  }
}
