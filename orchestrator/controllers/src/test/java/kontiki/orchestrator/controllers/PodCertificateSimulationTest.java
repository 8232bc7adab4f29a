package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.certificates.v1.ClusterTrustBundle;
import io.fabric8.kubernetes.api.model.certificates.v1.PodCertificateRequest;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.PodCertificates;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PodKeyRequest;
import kontiki.pki.ca.WorkloadCa;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the built-in signer, its CA, the cleaner of requests and the API server's trust bundle. */
class PodCertificateSimulationTest {
  private static final String SECRET = "kontiki-workload-ca";

  private final ControllerSimulation simulation = new ControllerSimulation(137);
  private final Resource<PodCertificateRequest> requests =
      simulation.in(PodCertificateRequest.class);
  private final Resource<ClusterTrustBundle> bundles =
      simulation.client.resource(ClusterTrustBundle.class);
  private final Resource<Secret> secrets =
      simulation.client.resource(Secret.class).inNamespace("kube-system");

  @BeforeEach
  void createSystemNamespace() {
    simulation
        .client
        .resource(Namespace.class)
        .create(ControllerSimulation.namespace("kube-system"));
  }

  private void request(String name, String signer) {
    simulation.create(
        PodCertificateRequest.class,
        ("{'metadata':{'name':'%s'},'spec':{'signerName':'%s','podName':'p','serviceAccountName':'a',"
             + "'maxExpirationSeconds':3600,'stubPKCS10Request':'%s'}}")
            .formatted(name, signer, PodKeyRequest.generate("ECDSAP256").csr()));
  }

  private X509Certificate issue(String name) {
    request(name, PodCertificates.WORKLOAD_SIGNER);
    simulation.faults(true);
    simulation.run(2000);
    simulation.settle(() -> PodCertificates.result(requests.get(name)).isPresent());
    return Pem.certificates(requests.get(name).getStatus().getCertificateChain(), name).getFirst();
  }

  private List<X509Certificate> published() {
    return bundles
        .find(PodCertificates.WORKLOAD_BUNDLE)
        .map(bundle -> Pem.certificates(bundle.getSpec().getTrustBundle(), "the bundle"))
        .orElse(List.of());
  }

  @Test
  void signsOnlyItsOwnRequestsAndDeletesAllAfterFifteenMinutes() {
    request("foreign", "example.com/a");
    X509Certificate leaf = issue("own");
    assertThat(published()).singleElement().matches(ca -> Certificates.isSignedBy(leaf, ca));
    assertThat(PodCertificates.result(requests.get("foreign"))).isEmpty();

    Instant created = Instant.parse(requests.get("foreign").getMetadata().getCreationTimestamp());
    simulation.clock.advanceTo(created.plus(Duration.ofMinutes(14)));
    simulation.settle(() -> true);
    assertThat(requests.list(ListOptions.ALL).items()).hasSize(2);
    simulation.advance(Duration.ofMinutes(1));
    simulation.settle(() -> requests.list(ListOptions.ALL).items().isEmpty());
  }

  @Test
  void caSurvivesFailoverAndIsRenewedWithOverlap() {
    simulation.startStandby();
    simulation.settle(() -> published().size() == 1);
    X509Certificate old = published().getFirst();
    simulation.takeOver();
    assertThat(Certificates.isSignedBy(issue("a"), old)).isTrue();

    simulation.clock.advanceTo(old.getNotAfter().toInstant().minus(Duration.ofDays(30)));
    simulation.settle(() -> published().size() == 2);
    assertThat(Certificates.isSignedBy(issue("b"), old)).isTrue();
    X509Certificate next = published().getLast();

    simulation.advance(Duration.ofDays(31));
    simulation.settle(() -> published().equals(List.of(next)));
    assertThat(Certificates.isSignedBy(issue("c"), next)).isTrue();
    assertThat(secrets.get(SECRET).getData()).hasSize(1);
  }

  @Test
  void caThatRelease110StoredInClearIsEncryptedAndKept() {
    WorkloadCa old = WorkloadCa.generate(simulation.clock.instant());
    String clear =
        Base64.getEncoder().encodeToString(old.pem().getBytes(StandardCharsets.US_ASCII));
    secrets.create(
        new SecretBuilder()
            .withNewMetadata()
            .withName(SECRET)
            .endMetadata()
            .addToData(old.certificate().getSerialNumber().toString(16) + ".pem", clear)
            .build());

    assertThat(Certificates.isSignedBy(issue("a"), old.certificate())).isTrue();
    assertThat(published()).containsExactly(old.certificate());
    assertThat(secrets.get(SECRET).getData().values())
        .map(value -> new String(Base64.getDecoder().decode(value), StandardCharsets.ISO_8859_1))
        .singleElement(InstanceOfAssertFactories.STRING)
        .doesNotContain("PRIVATE KEY");
  }

  @Test
  void damagedSecretIsKeptAndDeletedOneIsReplaced() {
    simulation.settle(() -> published().size() == 1);
    List<X509Certificate> old = published();
    bundles.delete(PodCertificates.WORKLOAD_BUNDLE, DeleteOptions.DEFAULT);
    simulation.settle(() -> published().equals(old));

    secrets.mergePatch(SECRET, Map.of("data", Map.of("damaged", "AAAA")));
    simulation.settle(() -> simulation.events.toString().contains("workload-ca"));
    assertThat(secrets.get(SECRET).getData()).hasSize(2);
    assertThat(published()).isEqualTo(old);

    secrets.delete(SECRET, DeleteOptions.DEFAULT);
    simulation.settle(() -> !published().equals(old));
    X509Certificate leaf = issue("a");
    assertThat(published()).singleElement().matches(ca -> Certificates.isSignedBy(leaf, ca));
  }

  @Test
  void servingBundleFollowsTheRootCa() {
    ListOptions ofSigner =
        ListOptions.fields("spec.signerName=kubernetes.io/kube-apiserver-serving");
    for (int rotation = 0; rotation < 2; rotation++) {
      String pem = Pem.encode(WorkloadCa.generate(simulation.clock.instant()).certificate());
      simulation.rootCertificates.update(pem + pem);
      simulation.settle(() ->
          bundles.list(ofSigner).items().stream()
              .map(bundle -> bundle.getSpec().getTrustBundle())
              .toList()
              .equals(List.of(pem)));
      assertThat(bundles.list(ofSigner).items().getFirst().getMetadata().getName())
          .matches("kubernetes.io:kube-apiserver-serving:[0-9a-f]{24}");
    }
  }

  @Test
  void otherControllersRunWithoutTheseResources() {
    simulation.forbid(
        path -> path.contains("clustertrustbundles") || path.contains("podcertificaterequests"));
    simulation.settle(() -> simulation.in(ServiceAccount.class).find("default").isPresent());
    assertThat(secrets.find(SECRET)).isEmpty();
    simulation.forbid(_ -> false);
    simulation.settle(() -> published().size() == 1);
  }
}
