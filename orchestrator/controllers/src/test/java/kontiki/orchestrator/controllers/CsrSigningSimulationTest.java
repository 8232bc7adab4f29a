package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import java.io.ByteArrayInputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.certificates.CsrSigner;
import kontiki.orchestrator.controllers.certificates.CsrSigningOptions;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.RequestSigner;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that approved CSRs are signed or marked as failed, and that old CSRs are deleted. */
class CsrSigningSimulationTest {
  private static final String CLIENT = "kubernetes.io/kube-apiserver-client";

  @TempDir Path directory;

  private PkiDirectory pki;
  private ControllerSimulation simulation;
  private Resource<CertificateSigningRequest> requests;

  @BeforeEach
  void start() {
    pki =
        PkiDirectory.create(
            directory,
            ClusterPlan.of(List.of(new ClusterPlan.Member("m1", List.of())), List.of(), List.of()),
            Clock.systemUTC());
    CertificateSet clients = CertificateSet.API_SERVER;
    CertificateSet nodes = CertificateSet.API_SERVER_NODE;
    RequestSigner ofNodes = new RequestSigner(pki.caCertificate(nodes), pki.caKey(nodes));
    Map<CsrSigner, RequestSigner> cas =
        Map.of(
            CsrSigner.CLIENT,
            new RequestSigner(pki.caCertificate(clients), pki.caKey(clients)),
            CsrSigner.KUBELET_CLIENT,
            ofNodes,
            CsrSigner.KUBELET_SERVING,
            ofNodes);
    simulation = new ControllerSimulation(91, new CsrSigningOptions(cas, Duration.ofDays(365)));
    requests = simulation.client.resource(CertificateSigningRequest.class);
  }

  private static String request(String subject) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair keys = generator.generateKeyPair();
    StringWriter pem = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(pem)) {
      writer.writeObject(
          new JcaPKCS10CertificationRequestBuilder(new X500Name(subject), keys.getPublic())
              .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }
    return Base64.getEncoder().encodeToString(pem.toString().getBytes(StandardCharsets.US_ASCII));
  }

  private void createCsr(String signer, String subject, List<String> usages) throws Exception {
    requests.create(
        new CertificateSigningRequestBuilder()
            .withNewMetadata()
            .withName("r")
            .endMetadata()
            .withNewSpec()
            .withSignerName(signer)
            .withRequest(request(subject))
            .withUsages(usages)
            .withUsername("system:bootstrap:abcdef")
            .withExpirationSeconds(3600)
            .endSpec()
            .build());
  }

  private void decide(String type) {
    CertificateSigningRequest found = requests.get("r");
    requests.updateStatus(
        new CertificateSigningRequestBuilder(found)
            .editOrNewStatus()
            .addNewCondition()
            .withType(type)
            .withStatus("True")
            .withLastUpdateTime(Timestamps.format(simulation.clock.instant()))
            .endCondition()
            .endStatus()
            .build());
  }

  private String certificate() {
    CertificateSigningRequest found = requests.get("r");
    return found.getStatus() == null || found.getStatus().getCertificate() == null
        ? ""
        : found.getStatus().getCertificate();
  }

  @Test
  void signsApprovedCsrAndDeletesItAfterAnHour() throws Exception {
    createCsr(CLIENT, "O=dev,CN=eve", List.of("client auth"));
    simulation.settle(() -> true);
    assertThat(certificate()).as("the CSR is not approved").isEmpty();
    decide("Approved");
    simulation.faults(true);
    simulation.run(300);
    simulation.settle(() -> !certificate().isEmpty());
    X509Certificate signed =
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(
                    new ByteArrayInputStream(Base64.getDecoder().decode(certificate())));
    assertThat(signed.getSubjectX500Principal().getName()).contains("CN=eve");
    assertThat(signed.getNotAfter().toInstant())
        .isBeforeOrEqualTo(simulation.clock.instant().plusSeconds(3600));
    simulation.clock.advance(Duration.ofMinutes(50));
    simulation.settle(() -> true);
    assertThat(requests.find("r")).isPresent();
    simulation.clock.advance(Duration.ofMinutes(11));
    simulation.settle(() -> requests.find("r").isEmpty());
  }

  /** A reinstalled worker joins again under its name. */
  @ParameterizedTest
  @CsvSource({"rack, true", "node-role.kubernetes.io/control-plane, false"})
  void tokenGetsTheNameOfAWorkerThatIsDownButNotOfAControlPlane(String label, boolean isApproved)
      throws Exception {
    simulation
        .client
        .resource(Node.class)
        .create(
            new NodeBuilder()
                .withNewMetadata()
                .withName("a")
                .addToLabels(label, "")
                .endMetadata()
                .build());
    simulation.settle(() -> true);
    simulation.api.permit("system:bootstrap:abcdef");
    createCsr(
        CLIENT + "-kubelet",
        "O=system:nodes,CN=system:node:a",
        List.of("digital signature", "client auth"));
    simulation.settle(() -> true);
    assertThat(!certificate().isEmpty()).isEqualTo(isApproved);
  }

  @Test
  void retriesWhileCaCannotSign() throws Exception {
    Path key = pki.caKey(CertificateSet.API_SERVER);
    String valid = Files.readString(key);
    Files.writeString(key, Files.readString(pki.caKey(CertificateSet.NODE)));
    createCsr(CLIENT, "CN=eve", List.of("client auth"));
    decide("Approved");
    simulation.settle(() -> true);
    assertThat(requests.get("r").getStatus().getConditions()).hasSize(1);
    assertThat(simulation.events).anyMatch(each -> each.startsWith("ReconcileFailed"));

    Files.writeString(key, valid);
    simulation.settle(() -> !certificate().isEmpty());
  }

  @Test
  void deletesPendingCsrAfterADay() throws Exception {
    createCsr(CLIENT, "CN=eve", List.of("client auth"));
    simulation.clock.advance(Duration.ofHours(23));
    simulation.settle(() -> true);
    assertThat(requests.find("r")).isPresent();
    simulation.clock.advance(Duration.ofHours(2));
    simulation.settle(() -> requests.find("r").isEmpty());
  }

  @ParameterizedTest
  @CsvSource({
    "kube-apiserver-client, 'CN=eve', server auth, invalid usage for client certificate",
    "kube-apiserver-client, 'CN=eve', digital signature, missing required usage",
    "kube-apiserver-client-kubelet, 'O=dev,CN=system:node:a', client auth, is not system:nodes",
    "kube-apiserver-client-kubelet, 'O=system:nodes,CN=a', client auth, does not begin with",
    "kube-apiserver-client-kubelet, 'O=system:nodes,CN=system:node:a', client auth, usages did not",
    "kubelet-serving, 'O=system:nodes,CN=system:node:a', server auth, DNS or IP subjectAltName",
  })
  void marksInvalidCsrAsFailed(String signer, String subject, String usage, String reason)
      throws Exception {
    createCsr("kubernetes.io/" + signer, subject, List.of(usage));
    decide("Approved");
    simulation.settle(() -> requests.get("r").getStatus().getConditions().size() == 2);
    assertThat(requests.get("r").getStatus().getConditions().getLast().getMessage())
        .contains(reason);
    assertThat(certificate()).isEmpty();
  }
}
