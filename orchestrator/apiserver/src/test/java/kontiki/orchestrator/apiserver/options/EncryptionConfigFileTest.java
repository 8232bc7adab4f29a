package kontiki.orchestrator.apiserver.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Algorithm;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.GroupResource;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Identity;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.KmsProvider;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.LocalKeys;
import kontiki.orchestrator.apiserver.encryption.EncryptionSettings.Rule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncryptionConfigFileTest {
  private static final String SECRET = Base64.getEncoder().encodeToString(new byte[32]);

  private static EncryptionSettings read(String resources) {
    String text =
        "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n"
            + resources.replace("SECRET", SECRET);
    return EncryptionConfigFile.read(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void parsesKubernetesDocsExample() {
    Rule rule =
        read("""
        - resources: [secrets, deployments.apps, "*.example.com"]
          providers:
          - secretbox:
              keys: [{name: key1, secret: SECRET}]
          - kms: {apiVersion: v2, name: vault, endpoint: "unix:///run/kms.sock"}
          - identity: {}
        """)
            .rules()
            .getFirst();
    assertThat(rule.resources())
        .containsExactly(
            new GroupResource("", "secrets"),
            new GroupResource("apps", "deployments"),
            new GroupResource("example.com", "*"));
    assertThat(rule.providers())
        .hasSize(3)
        .endsWith(
            new KmsProvider("vault", Path.of("/run/kms.sock"), Duration.ofSeconds(3)),
            new Identity());
    LocalKeys keys = (LocalKeys) rule.providers().getFirst();
    assertThat(keys.algorithm()).isEqualTo(Algorithm.SECRETBOX);
    assertThat(keys.keys().getFirst().name()).isEqualTo("key1");
    assertThat(keys.keys().getFirst().secret()).hasSize(32);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Secrets | {identity: {}} | resources[0].resources[0]: \"Secrets\" has capital letters",
        "'*' | {identity: {}} | use *. for all resources of the core group",
        "secrets.* | {identity: {}} | specify the group",
        "events.events.k8s.io | {identity: {}} | use events",
        "'*.*, secrets' | {identity: {}} | \"secrets\" has no effect",
        "secrets | | resources[0]: at least one resource and one provider",
        "secrets | {rot13: {}} | resources[0].providers[0].rot13",
        "secrets | {identity: {}, aescbc: {}} | resources[0].providers[0]: exactly one of identity",
        "secrets | {aescbc: {}} | resources[0].providers[0].aescbc.keys: at least one",
        "secrets | {aescbc: {keys: [{secret: SECRET}]}} | keys[0].name: is required",
        "secrets | {aesgcm: {keys: [{name: a, secret: c2hvcnQ=}]}} | one of [16, 24, 32]",
        "secrets | {secretbox: {keys: [{name: a, secret: no-Base64}]}} | one of [32]",
        "secrets | {kms: {name: a}} | kms.apiVersion: must be v2",
        "secrets | {kms: {apiVersion: v2, name: 'a:b'}} | kms.name",
        "secrets | {kms: {apiVersion: v2, name: a, endpoint: 'tcp://a'}} | kms.endpoint",
      })
  void errorsNameFieldWithoutRevealingKey(String resources, String provider, String message) {
    String providers = provider == null ? "" : provider;
    assertThatThrownBy(() ->
            read("- {resources: [" + quoted(resources) + "], providers: [" + providers + "]}"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message)
        .hasMessageNotContainingAny(SECRET, "c2hvcnQ", "no-Base64");
  }

  private static String quoted(String resources) {
    return String.join(
        ", ", List.of(resources.split(", ")).stream().map(each -> "'" + each + "'").toList());
  }
}
