package kontiki.e2e;

import static kontiki.e2e.fixture.TestNamespace.IMAGE;

import io.fabric8.kubernetes.api.model.ConfigMap;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.support.ApiClient;
import kontiki.e2e.support.KeyPairFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Authentication, admission and API aggregation work with the settings that {@code up} makes. */
@Tag("cluster")
class ApiAccessTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perJvm();

  @Test
  void aRequestWithoutCredentialsIsRejected(TestNamespace namespace) {
    namespace
        .host()
        .run(
            "curl", "-fsS", "-m", "10", "--cacert", ApiClient.CA, ApiClient.SERVER + "/api/v1/pods")
        .fails("returned error: 40[13]");
  }

  @Test
  void theCertificateOfAnApprovedCsrAuthenticatesItsUser(TestNamespace namespace) {
    var files = new KeyPairFiles(namespace.host(), namespace.file("eve"));
    namespace.apply(
        """
        apiVersion: certificates.k8s.io/v1
        kind: CertificateSigningRequest
        metadata: {name: eve}
        spec: {request: %s, signerName: kubernetes.io/kube-apiserver-client, usages: [client auth]}
        """
            .formatted(files.newRequest("/O=dev/CN=eve")));
    namespace.kubectl("certificate approve eve").succeeds();
    Poll.within(20, () -> namespace.kubectl("get csr eve").succeeds("Approved,Issued"));
    String certificate =
        namespace
            .kubectl("get csr eve -o", "go-template={{.status.certificate | base64decode}}")
            .output();
    namespace.host().write(files.certificate(), certificate);
    namespace.kubectl("delete csr eve").succeeds();
    ApiClient.withCertificate(files)
        .kubectl("get nodes")
        .fails("User \"eve\" cannot list resource \"nodes\"");
  }

  @Test
  void aServiceAccountTokenSecretIsPopulated(TestNamespace namespace) {
    namespace.apply(
        """
        apiVersion: v1
        kind: Secret
        type: kubernetes.io/service-account-token
        metadata: {name: robot, annotations: {kubernetes.io/service-account.name: default}}
        """);
    String template = "go-template={{.data.token | base64decode}}";
    Poll.within(30, () -> namespace.kubectl("get secret robot -o", template).succeeds("^ey"));
  }

  @Test
  void aNamespaceEnforcesItsQuota(TestNamespace namespace) {
    namespace.kubectl("create quota few --hard=configmaps=2").succeeds();
    // kube-root-ca.crt counts as one.
    Poll.within(30, () -> namespace.kubectl("describe quota few").succeeds("configmaps +1 +2"));
    namespace.kubectl("create configmap one").succeeds();
    namespace
        .kubectl("create configmap two")
        .fails(
            "exceeded quota: few, requested: configmaps=1, used: configmaps=2, limited:"
                + " configmaps=2");
    namespace.kubectl("delete configmap one").succeeds();
    Poll.within(30, () -> namespace.kubectl("create configmap two").succeeds());
  }

  @Test
  void aNamespaceEnforcesItsPodSecurityLevel(TestNamespace namespace) {
    namespace
        .kubectl("label namespace", namespace.name(), "pod-security.kubernetes.io/enforce=baseline")
        .succeeds();
    namespace
        .kubectl("run root --privileged --image", IMAGE)
        .fails("violates PodSecurity \"baseline:latest\": privileged");
  }

  @Test
  void aPodServesAnAdmissionWebhookAndAnApiGroup(TestNamespace namespace) {
    String registrations =
        Documents.resource("extension/registrations.yaml")
            .replace("NAMESPACE", namespace.name())
            .replace("CA_BUNDLE", startExtensionServer(namespace).caBundle());
    namespace.apply(registrations);
    try {
      Poll.within(
          30,
          () ->
              namespace
                  .kubectl("create configmap coffee --dry-run=server")
                  .fails("denied the request: only tea is served here"));
      namespace.kubectl("create configmap tea").succeeds();
      namespace
          .kubectl("wait --for=condition=Available --timeout=60s apiservice/v1.tea.example.com")
          .succeeds();
      Poll.within(20, () -> namespace.kubectl("get cups").succeeds("^of-kubernetes-admin"));
    } finally {
      // An unavailable APIService would break discovery for the other tests.
      namespace.kubectlWithInput(registrations, "delete -f -").succeeds();
    }
  }

  /** Starts the pod and its Service, and returns its serving certificate. */
  private static KeyPairFiles startExtensionServer(TestNamespace namespace) {
    String dnsName = "extension." + namespace.name() + ".svc";
    var files =
        new KeyPairFiles(namespace.host(), namespace.file("tls"))
            .selfSign(dnsName, "DNS:" + dnsName);
    String proxyCa =
        namespace
            .sibling("kube-system")
            .get(ConfigMap.class, "extension-apiserver-authentication")
            .getData()
            .get("requestheader-client-ca-file");
    namespace
        .kubectl(
            "create secret generic extension",
            "--from-file=tls.crt=" + files.certificate(),
            "--from-file=tls.key=" + files.key(),
            "--from-literal=proxy.crt=" + proxyCa)
        .succeeds();
    namespace
        .kubectl(
            "create configmap extension",
            "--from-file=" + LocalCommands.resource("extension/server.py"))
        .succeeds();
    namespace.applyResource("extension/pod.yaml");
    namespace.kubectl("expose pod extension --port=443 --target-port=8443").succeeds();
    namespace.awaitReadyPods(1, "app=extension");
    return files;
  }
}
