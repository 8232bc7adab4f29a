package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.SignedJWT;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.authentication.TokenReview;
import io.fabric8.kubernetes.api.model.authentication.TokenReviewBuilder;
import io.fabric8.kubernetes.api.model.authentication.UserInfo;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for service account tokens in pods. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class ServiceAccountTest {
  private static final String MOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

  @Test
  @DisplayName("ServiceAccounts should mount an API token into pods")
  void tokenIdentifiesAccountPodAndNode(TestNamespace space) {
    var account = space.create(ServiceAccount.class, "metadata: {name: mount-test}");
    space.pod(
        "main", "serviceAccountName: mount-test\ncontainers: [{name: main, image: kontiki/kubia}]");
    Pod pod = space.awaitReady("main");
    assertThat(space.shell("main", "cat " + MOUNT + "/namespace")).isEqualTo(space.name());
    assertThat(space.shell("main", "cat " + MOUNT + "/ca.crt"))
        .isEqualTo(space.of(ConfigMap.class).get("kube-root-ca.crt").getData().get("ca.crt"));
    String token = space.shell("main", "cat " + MOUNT + "/token");
    TokenReview review =
        space
            .admin()
            .resource(TokenReview.class)
            .create(new TokenReviewBuilder().withNewSpec().withToken(token).endSpec().build());
    assertThat(review.getStatus().getAuthenticated()).isTrue();
    UserInfo user = review.getStatus().getUser();
    assertThat(user.getUsername())
        .isEqualTo("system:serviceaccount:" + space.name() + ":" + account.getMetadata().getName());
    assertThat(user.getGroups())
        .contains(
            "system:authenticated",
            "system:serviceaccounts",
            "system:serviceaccounts:" + space.name());
    assertThat(user.getExtra())
        .containsEntry("authentication.kubernetes.io/pod-name", List.of("main"))
        .containsEntry("authentication.kubernetes.io/pod-uid", List.of(pod.getMetadata().getUid()))
        .containsEntry("authentication.kubernetes.io/node-name", List.of(Pods.nodeName(pod)))
        .containsKeys(
            "authentication.kubernetes.io/credential-id", "authentication.kubernetes.io/node-uid");
  }

  @Test
  @DisplayName("ServiceAccounts should allow opting out of API token automount")
  void podAutomountOverridesAccount(TestNamespace space) {
    for (String account : List.of("true", "false")) {
      space.create(
          ServiceAccount.class,
          "metadata: {name: says-%1$s}\nautomountServiceAccountToken: %1$s".formatted(account));
    }
    Map<String, Boolean> silent = Map.of("default", true, "says-true", true, "says-false", false);
    silent.forEach((account, mounted) -> {
      assertThat(mounts(space, account, "null")).as("as %s has it", account).isEqualTo(mounted);
      assertThat(mounts(space, account, "true")).as("the pod opts in").isTrue();
      assertThat(mounts(space, account, "false")).as("the pod opts out").isFalse();
    });
  }

  @Test
  @DisplayName("ServiceAccounts should mount projected service account token")
  void projectsToken(TestNamespace space) {
    assertThat(
            space.run(
                """
                containers:
                - name: main
                  image: kontiki/kubia
                  command: [cat, /all/token]
                  volumeMounts: [{name: all, mountPath: /all}]
                volumes:
                - name: all
                  projected: {sources: [{serviceAccountToken: {path: token, expirationSeconds: 3600}}]}
                """))
        .matches("[\\w-]+\\.[\\w-]+\\.[\\w-]+");
  }

  @Test
  @DisplayName(
      "ServiceAccounts ServiceAccountIssuerDiscovery should support OIDC discovery of service"
          + " account issuer")
  void issuerKeysVerifyToken(TestNamespace space)
      throws IOException, ParseException, JOSEException {
    space.pod("main", "containers: [{name: main, image: kontiki/kubia}]");
    space.awaitReady("main");
    String token = space.shell("main", "cat " + MOUNT + "/token");
    SignedJWT signed = SignedJWT.parse(token);
    var document = Json.tree(space.getAs(token, "/.well-known/openid-configuration"));
    assertThat(document.path("issuer").asString()).isEqualTo(signed.getJWTClaimsSet().getIssuer());
    String keys = URI.create(document.path("jwks_uri").asString()).getPath();
    JWKSet published = JWKSet.parse(new String(space.getAs(token, keys), StandardCharsets.UTF_8));
    var key = (AsymmetricJWK) published.getKeyByKeyId(signed.getHeader().getKeyID());
    var verifier =
        new DefaultJWSVerifierFactory().createJWSVerifier(signed.getHeader(), key.toPublicKey());
    assertThat(signed.verify(verifier)).isTrue();
  }

  /** Returns whether a new pod mounts the service account's token. */
  private static boolean mounts(TestNamespace space, String account, String wanted) {
    String name = account + "-" + wanted;
    space.pod(
        name,
        """
        serviceAccountName: %s
        automountServiceAccountToken: %s
        containers: [{name: main, image: kontiki/kubia}]
        """
            .formatted(account, wanted));
    return space
        .of(Pod.class)
        .get(name)
        .getSpec()
        .getContainers()
        .getFirst()
        .getVolumeMounts()
        .stream()
        .anyMatch(mount -> mount.getMountPath().equals(MOUNT));
  }
}
