package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ClusterTrustBundleProjection;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCertificateProjection;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.certificates.v1.PodCertificateRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup.PodCredential;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.objects.PodCertificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PodKeyRequest;
import kontiki.pki.ca.WorkloadCa;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the kubelet requests certificates. The test is the signer. */
class PodCertificateManagerTest {
  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi api = new MemoryApi(clock, new Random(1));
  private final ApiClient client = new ApiClient(api);
  private final Resource<PodCertificateRequest> requests =
      client.resource(PodCertificateRequest.class).inNamespace("default");
  private final WorkloadCa ca = WorkloadCa.generate(clock.instant());
  private final PodCertificateProjection source =
      read(
          "{'signerName':'example.com/a','keyType':'ECDSAP256','userAnnotations':{'a.b/c':'d'}}",
          PodCertificateProjection.class);
  private final Pod pod =
      read(
          "{'metadata':{'namespace':'default','name':'p','uid':'u'},'spec':{'nodeName':'n1'}}",
          Pod.class);

  @TempDir private Path directory;
  private KubeletApiObjectCache objects;

  private static <T> T read(String json, Class<T> type) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  @BeforeEach
  void start() {
    client.resource(Node.class).create(read("{'metadata':{'name':'n1'}}", Node.class));
    client
        .resource(ServiceAccount.class)
        .inNamespace("default")
        .create(
            read("{'metadata':{'namespace':'default','name':'default'}}", ServiceAccount.class));
    objects =
        new KubeletApiObjectCache(
            client,
            Informer.of(client.resource(Service.class)),
            new PodCheckpointStore(directory, new NoOpMounts()),
            clock);
  }

  private PodCredential credential() {
    return objects.podCertificate(pod, "v/0", source);
  }

  private List<PodCertificateRequest> pending() {
    return requests.list(ListOptions.ALL).items().stream()
        .filter(one -> PodCertificates.result(one).isEmpty())
        .toList();
  }

  private void decide(String type) {
    assertThat(pending()).hasSize(1);
    PodCertificateRequest request = pending().getFirst();
    Instant now = clock.instant();
    String chain =
        ca.issue(
            new WorkloadCa.Identity("a", "spiffe://a/b", List.of()),
            PodKeyRequest.verify(request.getSpec().getStubPKCS10Request()),
            now,
            now.plusSeconds(3600));
    requests.updateStatus(
        request
            .edit()
            .withNewStatus()
            .addToConditions(
                new ConditionBuilder().withType(type).withMessage("as decided").build())
            .withCertificateChain("a comment\n" + chain)
            .withBeginRefreshAt(now.plusSeconds(1800).toString())
            .endStatus()
            .build());
  }

  private PodCredential first() {
    assertThatThrownBy(this::credential).hasMessageContaining("waiting for the signer");
    decide("Issued");
    return credential();
  }

  @Test
  void rotatesTheKeyAfterBeginRefreshAt() throws IOException {
    PodCredential first = first();
    assertThat(first.chain()).startsWith("-----BEGIN CERTIFICATE");
    clock.advance(Duration.ofSeconds(1799));
    assertThat(credential()).isEqualTo(first);
    assertThat(pending()).isEmpty();

    clock.advance(Duration.ofSeconds(301));
    assertThat(credential()).isEqualTo(first);
    assertThat(credential()).isEqualTo(first);
    assertThat(pending().getFirst().getSpec().getUnverifiedUserAnnotations())
        .containsEntry("a.b/c", "d");
    decide("Issued");
    PodCredential second = credential();
    assertThat(second.key()).isNotEqualTo(first.key());
    assertThat(
            Pem.matches(
                Pem.certificates(second.chain(), "").getFirst(), Pem.privateKey(second.key(), "")))
        .isTrue();
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(Files::isRegularFile))
          .isNotEmpty()
          .allSatisfy(file -> assertThat(file).content().doesNotContain("PRIVATE KEY"));
    }
  }

  @Test
  void keepsTheCertificateUntilItExpiresIfRotationFails() {
    PodCredential first = first();
    api.faults((_, _) -> MemoryApi.Fault.FORBIDDEN);
    clock.advance(Duration.ofSeconds(3599));
    assertThat(credential()).isEqualTo(first);
    clock.advance(Duration.ofSeconds(1));
    assertThatThrownBy(this::credential).isInstanceOf(ApiException.class);
  }

  @Test
  void deniedRequestIsRepeatedOnlyAfterItsDeletion() {
    assertThatThrownBy(this::credential).hasMessageContaining("waiting for the signer");
    String name = pending().getFirst().getMetadata().getName();
    decide("Denied");
    assertThatThrownBy(this::credential).hasMessageContainingAll("Denied", "as decided");
    assertThat(pending()).isEmpty();
    requests.delete(name, DeleteOptions.DEFAULT);
    assertThat(first().key()).contains("PRIVATE KEY");
  }

  @Test
  void keysAreBoundedAndForgottenWithTheirPod() {
    PodCredential first = first();
    objects.retainFor(() -> List.of(pod));
    assertThat(credential()).isEqualTo(first);
    objects.retainFor(List::of);
    for (int i = 0; i <= 16; i++) {
      String id = "v/" + i;
      assertThatThrownBy(() -> objects.podCertificate(pod, id, source))
          .hasMessageContaining(i < 16 ? "waiting for the signer" : "at most 16");
    }
  }

  @Test
  void optionalBundleDoesNotNeedTheApi() {
    api.faults((_, _) -> MemoryApi.Fault.FORBIDDEN);
    var bundle = read("{'name':'a','optional':true}", ClusterTrustBundleProjection.class);
    assertThat(objects.trustBundles(bundle)).isEmpty();
    bundle.setOptional(false);
    assertThatThrownBy(() -> objects.trustBundles(bundle)).isInstanceOf(ApiException.class);
  }
}
