package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.orchestrator.controllers.bootstrap.ClusterInfo;
import kontiki.orchestrator.controllers.bootstrap.DetachedSignature;
import kontiki.pki.ca.SecretCipher;
import org.junit.jupiter.api.Test;

/** Tests that cluster-info is signed by the existing bootstrap tokens, and that tokens expire. */
class BootstrapSimulationTest {
  private final ControllerSimulation simulation = new ControllerSimulation(17);
  private final Resource<Secret> secrets =
      simulation.client.resource(Secret.class).inNamespace(BootstrapToken.NAMESPACE);
  private final Resource<ConfigMap> maps =
      simulation.client.resource(ConfigMap.class).inNamespace(ClusterInfo.NAMESPACE);

  private BootstrapToken token(String id, Duration life, String usage) {
    BootstrapToken token =
        new BootstrapToken(
            id,
            "0123456789abcdef",
            "",
            List.of(usage),
            List.of(),
            Optional.of(simulation.clock.instant().plus(life)));
    assertThat(secrets.create(token.toSecret())).isNotNull();
    return token;
  }

  private void createClusterInfo() {
    maps.create(
        new ConfigMapBuilder()
            .withNewMetadata()
            .withName(ClusterInfo.NAME)
            .endMetadata()
            .addToData(ClusterInfo.KUBECONFIG, "content")
            .build());
  }

  private Map<String, String> data() {
    return maps.get(ClusterInfo.NAME).getData();
  }

  @Test
  void signsClusterInfoWithUnexpiredTokens() {
    BootstrapToken first = token("aaaaaa", Duration.ofHours(1), BootstrapToken.SIGNING);
    token("bbbbbb", Duration.ofHours(3), BootstrapToken.SIGNING);
    token("cccccc", Duration.ofHours(3), BootstrapToken.AUTHENTICATION);
    assertThat(
            maps.create(
                new ConfigMapBuilder()
                    .withNewMetadata()
                    .withName(ClusterInfo.NAME)
                    .endMetadata()
                    .addToData(ClusterInfo.KUBECONFIG, "content")
                    .addToData("other", "kept")
                    .build()))
        .isNotNull();
    simulation.faults(true);
    simulation.run(300);
    simulation.settle(() -> data().size() == 4);
    assertThat(data())
        .containsEntry("other", "kept")
        .containsEntry(
            "jws-kubeconfig-aaaaaa", DetachedSignature.sign("content", first.id(), first.secret()))
        .containsKey("jws-kubeconfig-bbbbbb");

    simulation.advance(Duration.ofMinutes(61));
    simulation.settle(() -> secrets.find("bootstrap-token-aaaaaa").isEmpty());
    simulation.settle(() -> !data().containsKey("jws-kubeconfig-aaaaaa"));
    assertThat(data()).containsKey("jws-kubeconfig-bbbbbb");

    secrets.delete("bootstrap-token-bbbbbb", DeleteOptions.DEFAULT);
    simulation.settle(() -> data().keySet().equals(Set.of("kubeconfig", "other")));
    assertThat(secrets.find("bootstrap-token-cccccc")).isPresent();
  }

  @Test
  void reportsRefusedWriteOfClusterInfo() {
    token("aaaaaa", Duration.ofHours(1), BootstrapToken.SIGNING);
    createClusterInfo();
    simulation.forbid(path -> path.endsWith("/" + ClusterInfo.NAME));
    simulation.settle(() -> true);
    assertThat(simulation.events)
        .anyMatch(each -> each.startsWith("ReconcileFailed: The bootstrap-signer controller"));
  }

  @Test
  void tokenRoundTripsThroughSecret() {
    BootstrapToken token =
        new BootstrapToken(
            "abcdef",
            "0123456789abcdef",
            "for a rack",
            List.of(BootstrapToken.AUTHENTICATION, BootstrapToken.SIGNING),
            List.of("system:bootstrappers:rack"),
            Optional.of(simulation.clock.instant().plusSeconds(60)));
    assertThat(BootstrapToken.of(token.toSecret(), Optional.empty())).contains(token);
    assertThat(token.toString()).doesNotContain("0123456789abcdef");
    Secret renamed = token.toSecret();
    renamed.getMetadata().setName("bootstrap-token-zzzzzz");
    assertThat(BootstrapToken.of(renamed, Optional.empty())).isEmpty();
  }

  @Test
  void doesNotSignWithATokenThatItCannotDecrypt() {
    SecretCipher other = SecretCipher.random();
    BootstrapToken token = token("aaaaaa", Duration.ofHours(1), BootstrapToken.SIGNING);
    token("bbbbbb", Duration.ofHours(1), BootstrapToken.SIGNING);
    String name = BootstrapToken.secretName(token.id());
    String encrypted = other.encrypt(name, token.secret().getBytes(StandardCharsets.US_ASCII));
    Secret secret = secrets.mergePatch(name, Map.of("data", Map.of("token-secret", encrypted)));
    assertThat(BootstrapToken.of(secret, Optional.of(other))).contains(token);
    assertThat(BootstrapToken.of(secret, Optional.empty()).map(BootstrapToken::text))
        .contains("aaaaaa.****************");

    createClusterInfo();
    simulation.settle(() -> data().containsKey("jws-kubeconfig-bbbbbb"));
    assertThat(data()).doesNotContainKey("jws-kubeconfig-aaaaaa");
  }
}
