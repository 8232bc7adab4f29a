package kontiki.orchestrator.dashboard.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.client.SecretOutputRedactor;
import kontiki.orchestrator.cli.modify.EditedObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretMaskingTest {
  /** Every value contains this, and so its base64 form starts with that of this. */
  private static final String MARKER = "hunter";

  private static final String ENCODED_MARKER = encode(MARKER);

  private final long seed = Long.getLong("seed", new Random().nextLong());
  private final Random random = new Random(seed);

  private static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private JsonObject values(UnaryOperator<String> form) {
    JsonObject map = new JsonObject();
    for (String key : List.of("password", "tls.key", "example.com/applied")) {
      if (random.nextBoolean()) {
        map.put(key, form.apply(MARKER + random.nextInt(3)));
      }
    }
    return map;
  }

  /**
   * Returns a Secret, or one of the objects in which federation keeps Secrets and their patches.
   */
  private JsonObject secret(boolean embedded) {
    if (!embedded) {
      return secret();
    }
    // A list of objects with a type is compared item by item, and any other as a whole.
    JsonObject manifest = random.nextBoolean() ? secret() : secret().put("type", "Opaque");
    JsonObject patch =
        JsonObject.of("target", JsonObject.of("kind", "Secret", "name", "s"))
            .put("patch", "stringData: {password: " + MARKER + random.nextInt(2) + "}");
    JsonObject spec =
        JsonObject.of("manifests", JsonArray.of(manifest), "patches", JsonArray.of(patch));
    JsonObject object =
        switch (random.nextInt(4)) {
          case 0 -> JsonObject.of("kind", "ManifestSet", "spec", spec);
          case 1 -> JsonObject.of("kind", "ManifestSet", "spec", new JsonObject());
          case 2 -> JsonObject.of("kind", "Work", "spec", JsonObject.of("workload", spec));
          default -> JsonObject.of("kind", "ControllerRevision", "data", spec);
        };
    String applied = Json.writeText(JsonObject.of("spec", spec));
    return object.put(
        "metadata",
        JsonObject.of(
            "annotations",
            JsonObject.of("kubectl.kubernetes.io/last-applied-configuration", applied)));
  }

  private JsonObject secret() {
    JsonObject secret = ResourceDiscovery.SECRETS.newObject("s");
    if (random.nextBoolean()) {
      secret.put("data", values(SecretMaskingTest::encode));
    }
    if (random.nextBoolean()) {
      secret.put("stringData", values(value -> value));
    }
    if (random.nextBoolean()) {
      secret
          .ensureObject("metadata")
          .put(
              "annotations",
              values(value -> random.nextBoolean() ? "{\"a\":\"" + value + "\"}" : encode(value)));
    }
    return secret;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void valuesAppearInNoObjectOrDiffUnlessRevealed(boolean embedded) {
    StringBuilder masked = new StringBuilder();
    StringBuilder revealed = new StringBuilder();
    for (int i = 0; i < 300; i++) {
      JsonObject before = i % 10 == 0 ? null : secret(embedded);
      JsonObject after = i % 10 == 1 ? null : secret(embedded);
      List<FieldChange> hidden = new DiffFormat(false, 1000).between(before, after);
      List<FieldChange> shown = new DiffFormat(true, 1000).between(before, after);
      assertThat(hidden.stream().map(FieldChange::path))
          .as("seed %d", seed)
          .isEqualTo(shown.stream().map(FieldChange::path).toList());
      masked.append(hidden).append(SecretOutputRedactor.mask(secret(embedded)));
      revealed.append(shown);
    }
    assertThat(masked).as("seed %d", seed).doesNotContain(MARKER, ENCODED_MARKER);
    assertThat(revealed).as("seed %d", seed).contains(MARKER, ENCODED_MARKER);
  }

  @Test
  void aReferenceToASecretIsNotMasked() {
    JsonObject object = JsonObject.of("ref", JsonObject.of("kind", "Secret", "name", "s"));
    assertThat(SecretOutputRedactor.isSensitive(object)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMaskedSecretCannotBeSaved(boolean embedded) {
    for (int i = 0; i < 100; i++) {
      JsonObject secret = secret(embedded);
      JsonObject masked = SecretOutputRedactor.mask(secret);
      assertThat(EditedObject.parse(Yaml.write(secret), secret))
          .as("seed %d", seed)
          .isEqualTo(secret);
      if (!masked.equals(secret)) {
        assertThatThrownBy(() -> EditedObject.parse(Yaml.write(masked), secret), "seed %d", seed)
            .hasMessageContaining("reveal the Secret");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a: *hunter", "hunter: 1\nhunter: 2", "a: !hunter!x b", "a: \"\\xhunter\""})
  void syntaxErrorsDoNotQuoteTheText(String yaml) {
    assertThatThrownBy(() -> EditedObject.parse(yaml, secret()))
        .hasMessageStartingWith("invalid YAML")
        .hasMessageNotContaining("hu")
        .hasNoCause();
  }
}
