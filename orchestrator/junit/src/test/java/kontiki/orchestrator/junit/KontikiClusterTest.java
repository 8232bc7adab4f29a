package kontiki.orchestrator.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.authentication.TokenReviewBuilder;
import io.fabric8.kubernetes.api.model.authentication.TokenReviewStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a running cluster offers. */
@Tag("long")
class KontikiClusterTest {
  private static final Path CRDS = Path.of("src/test/resources/crds");
  private static final String WEBSITE =
      "{apiVersion: example.com/v1, kind: %s, metadata: {name: shop}, spec: {replicas: %d}}";

  @RegisterExtension
  static final KontikiCluster cluster = KontikiCluster.create().withNodes(2).withCrds(CRDS);

  private KubernetesClient client;

  @BeforeEach
  void connect() {
    client = Clients.connect(cluster.kubeconfig());
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  private HasMetadata create(String yaml) {
    return client.resource("---\n" + yaml).create();
  }

  @Test
  void kubeconfigSelectsNamespaceOfTest() {
    assertThat(client.getNamespace())
        .isEqualTo(cluster.namespace())
        .matches("test-kubeconfig-selects-namespace-of-test-\\d+");
    assertThat(cluster.kubeconfigFile()).hasContent(cluster.kubeconfig());
    assertThat(client.getMasterUrl().getPort()).isEqualTo(cluster.endpoint().getPort());
  }

  @Test
  void tokenInASecretIsValidUntilTheSecretIsDeleted() {
    create("{apiVersion: v1, kind: ServiceAccount, metadata: {name: ci}}");
    create(
        "{apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, metadata: {name:"
            + " ci, finalizers: [example.com/held], annotations:"
            + " {kubernetes.io/service-account.name: ci}}}");
    var secret = client.secrets().withName("ci");
    String encoded =
        secret
            .waitUntilCondition(s -> s.getData().containsKey("token"), 60, SECONDS)
            .getData()
            .get("token");
    String token = new String(Base64.getDecoder().decode(encoded), UTF_8);

    assertThat(review(token).getUser().getUsername())
        .isEqualTo("system:serviceaccount:" + cluster.namespace() + ":ci");
    assertThat(review(token, "vault").getAuthenticated()).isNotEqualTo(true);

    secret.delete();
    client.secrets().withName("ci").waitUntilCondition(Secret::isMarkedForDeletion, 60, SECONDS);
    assertThat(review(token).getAuthenticated()).isNotEqualTo(true);
    secret.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":{\"finalizers\":null}}");
  }

  private TokenReviewStatus review(String token, String... audiences) {
    var review = new TokenReviewBuilder().withNewSpec().withToken(token).withAudiences(audiences);
    return client.tokenReviews().create(review.endSpec().build()).getStatus();
  }

  @Test
  void validatesCustomResources() {
    assertThatThrownBy(() -> create(WEBSITE.formatted("Website", 6)))
        .hasMessageContaining("at most 5 replicas");
  }

  @Test
  void collectsGarbageOfCrdThatWasJustInstalled(@TempDir Path directory) throws IOException {
    String crd = Files.readString(CRDS.resolve("websites.yaml")).replace("ebsite", "ebshop");
    cluster.installCrds(Files.writeString(directory.resolve("webshops.yaml"), crd));
    HasMetadata owner = create(WEBSITE.formatted("Webshop", 1));
    create(
        """
        apiVersion: v1
        kind: ConfigMap
        metadata:
          name: page
          ownerReferences: [{apiVersion: example.com/v1, kind: Webshop, name: shop, uid: %s}]
        """
            .formatted(owner.getMetadata().getUid()));
    client.resource(owner).delete();
    // Less than the garbage collector's discovery period.
    assertThat(
            client.configMaps().withName("page").waitUntilCondition(Objects::isNull, 20, SECONDS))
        .isNull();
  }

  @Test
  void rejectsBadCrdFiles(@TempDir Path directory) throws IOException {
    assertThatThrownBy(() -> cluster.installCrds(directory.resolve("missing.yaml")))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("missing.yaml");
    Path file = Files.writeString(directory.resolve("a.yaml"), WEBSITE.formatted("Website", 1));
    assertThatThrownBy(() -> cluster.installCrds(file))
        .hasMessageEndingWith("contains no CustomResourceDefinition");
    String crd = Files.readString(CRDS.resolve("websites.yaml"));
    Files.writeString(file, crd.replace("name: websites.", "name: other."));
    assertThatThrownBy(() -> cluster.installCrds(file))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("a.yaml", "metadata.name");
  }

  @Test
  void usersHaveOnlyWhatRbacGrants() {
    create(
        """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: admins}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
        subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: team}]
        """);
    try (KubernetesClient member = Clients.connect(cluster.kubeconfigFor("jane", "team"));
        KubernetesClient other = Clients.connect(cluster.kubeconfigFor("jane"))) {
      assertThat(member.secrets().list().getItems()).isEmpty();
      assertThatThrownBy(() -> member.nodes().list()).hasMessageContaining("forbidden");
      assertThatThrownBy(() -> other.secrets().list())
          .isInstanceOfSatisfying(
              KubernetesClientException.class, e -> assertThat(e.getCode()).isEqualTo(403));
    }
  }

  @Test
  void simulatedNodesRunAndDeletePods() {
    assertThat(client.nodes().list().getItems()).hasSize(2);
    create(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec:
          initContainers: [{name: setup, image: a}, {name: sidecar, image: b, restartPolicy: Always}]
          containers: [{name: web, image: c}]
        """);
    Pod pod = client.pods().withName("web").waitUntilReady(60, SECONDS);
    assertThat(pod.getStatus().getInitContainerStatuses())
        .extracting(status -> status.getState().getRunning() != null)
        .containsExactly(false, true);
    assertThat(pod.getStatus().getContainerStatuses())
        .extracting(ContainerStatus::getImage)
        .containsExactly("c");
    client.pods().withName("web").delete();
    assertThat(client.pods().withName("web").waitUntilCondition(Objects::isNull, 60, SECONDS))
        .isNull();
  }

  @Test
  void callsWebhookOnLoopback() throws IOException {
    var pair =
        SelfSignedCertificates.generate(
            CertificateSet.API_SERVER, List.of("127.0.0.1"), Instant.now());
    try (TlsServer webhook =
        TlsServer.builder()
            .listen(new InetSocketAddress("127.0.0.1", 0))
            .identity(TlsIdentity.ofPem(pair.certificates(), pair.key(), pair.certificates()))
            .clientAuth(TlsServer.ClientAuth.NONE)
            .http(KontikiClusterTest::deny)
            .start()) {
      create(
          """
          apiVersion: admissionregistration.k8s.io/v1
          kind: ValidatingWebhookConfiguration
          metadata: {name: deny}
          webhooks:
          - name: deny.example.com
            clientConfig: {url: "https://127.0.0.1:%d/", caBundle: %s}
            rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
            admissionReviewVersions: [v1]
            sideEffects: None
          """
              .formatted(
                  webhook.addresses().getFirst().getPort(),
                  Base64.getEncoder().encodeToString(pair.certificates().getBytes(UTF_8))));
      assertThatThrownBy(() -> create("{apiVersion: v1, kind: Secret, metadata: {name: a}}"))
          .hasMessageContaining("no secrets");
    } finally {
      client.admissionRegistration().v1().validatingWebhookConfigurations().delete();
    }
  }

  private static void deny(HttpExchange exchange) throws IOException {
    JsonObject review = Json.parseObject(exchange.body().readAllBytes());
    JsonObject status = JsonObject.of("message", "no secrets");
    String uid = review.stringAt("request", "uid");
    review.put("response", JsonObject.of("uid", uid, "allowed", false, "status", status));
    exchange.respond(200, Headers.of("content-type", "application/json"), Json.write(review));
  }

  @Test
  void rejectsBadArguments() {
    assertThatThrownBy(() -> cluster.withNodes(-1)).hasMessageContaining("must be from 0 to");
    assertThatThrownBy(() -> cluster.kubeconfigFor("")).hasMessageContaining("must not be empty");
    assertThatThrownBy(KontikiCluster.create()::kubeconfig)
        .hasMessageContaining("@RegisterExtension");
  }
}
