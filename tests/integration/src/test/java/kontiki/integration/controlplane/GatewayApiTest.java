package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import kontiki.base.time.Poller;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the Gateway API against a real API server, with the gateway as a process that has its own
 * RBAC permissions.
 */
@Tag("long")
@ExtendWith(SharedControlPlaneExtension.class)
class GatewayApiTest {
  private static final String GROUP = "gateway.networking.k8s.io";
  private static final ResourceRef CRDS =
      new ResourceRef(
          "apiextensions.k8s.io",
          "v1",
          "customresourcedefinitions",
          "CustomResourceDefinition",
          false);
  private static final ResourceRef CLASSES =
      new ResourceRef(GROUP, "v1", "gatewayclasses", "GatewayClass", false);
  private static final ResourceRef GATEWAYS =
      new ResourceRef(GROUP, "v1", "gateways", "Gateway", true);
  private static final ResourceRef HTTP =
      new ResourceRef(GROUP, "v1", "httproutes", "HTTPRoute", true);
  private static final ResourceRef GRPC =
      new ResourceRef(GROUP, "v1", "grpcroutes", "GRPCRoute", true);
  private static final ResourceRef GRANTS =
      new ResourceRef(GROUP, "v1beta1", "referencegrants", "ReferenceGrant", true);
  private static final List<ResourceRef> KINDS = List.of(CLASSES, GATEWAYS, HTTP, GRPC, GRANTS);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private ApiClient api;

  @BeforeEach
  void installCrds(TestControlPlane cluster) throws IOException, InterruptedException {
    api = cluster.admin();
    for (ResourceRef kind : KINDS) {
      create(
          CRDS,
          "",
          kind.qualifiedName(),
          """
          {'group': '%s', 'scope': '%s', 'names': {'plural': '%s', 'kind': '%s'},
           'versions': [{'name': '%s', 'served': true, 'storage': true,
             'subresources': {'status': {}}, 'schema': {'openAPIV3Schema':
               {'type': 'object', 'x-kubernetes-preserve-unknown-fields': true}}}]}
          """
              .formatted(
                  GROUP,
                  kind.namespaced() ? "Namespaced" : "Cluster",
                  kind.plural(),
                  kind.kind(),
                  kind.version()));
    }
    assertThat(Poller.until(TIMEOUT, () -> KINDS.stream().allMatch(this::isServed))).isTrue();
  }

  private boolean isServed(ResourceRef kind) {
    try {
      return all(kind, "default").listAll(ListOptions.ALL).items().isEmpty();
    } catch (ApiException refused) {
      if (!refused.isNotFound()) {
        throw refused;
      }
      return false;
    }
  }

  @AfterEach
  void tearDown() {
    KINDS.forEach(kind -> all(CRDS, "").delete(kind.qualifiedName(), DeleteOptions.DEFAULT));
    api.close();
  }

  private Resource<GenericKubernetesResource> all(ResourceRef kind, String namespace) {
    Resource<GenericKubernetesResource> all = api.resource(kind, GenericKubernetesResource.class);
    return kind.namespaced() ? all.inNamespace(namespace) : all;
  }

  private void create(ResourceRef kind, String namespace, String name, String spec) {
    String text =
        """
        {'apiVersion': '%s', 'kind': '%s', 'spec': %s, 'metadata': {'name': '%s',
          'annotations': {'api-approved.kubernetes.io': 'unapproved, for a test'}}}
        """
            .formatted(kind.apiVersion(), kind.kind(), spec, name);
    all(kind, namespace)
        .create(
            Json.read(text.replace('\'', '"').getBytes(UTF_8), GenericKubernetesResource.class));
  }

  private void awaitStatus(ResourceRef kind, String words) {
    Supplier<String> object = () -> Json.text(all(kind, "default").get("door")).replace('"', '\'');
    Poller.until(TIMEOUT, () -> object.get().contains(words));
    assertThat(object.get()).contains(words);
  }

  private static ComponentProcess gateway(TestControlPlane cluster, Path directory, int port)
      throws IOException, InterruptedException {
    Path kubeconfig = directory.resolve("gateway.kubeconfig");
    PkiDirectory pki = cluster.pki();
    KubeConfig.of(
            "house",
            "gateway",
            "https://127.0.0.1:" + cluster.apiServer().port("ready addresses="),
            Files.readString(pki.caCertificate(CertificateSet.API_SERVER)),
            Files.readString(pki.certificate(CertificateSet.API_SERVER, "gateway")),
            Files.readString(pki.key(CertificateSet.API_SERVER, "gateway")))
        .write(kubeconfig);
    return ComponentProcess.start(
        directory,
        "info",
        List.of(
            "gateway",
            "--kubeconfig=" + kubeconfig,
            "--listen-address=127.0.0.1",
            "--http-port=" + port,
            "--https-port=0",
            "--publish-address=127.0.0.1"));
  }

  private static String request(int port) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: a.test\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void servesRoutesAndReportsStatusForEachKind(TestControlPlane cluster, @TempDir Path directory)
      throws IOException, InterruptedException {
    int port;
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    create(CLASSES, "", "door", "{'controllerName': 'kontiki.io/gateway'}");
    create(
        GATEWAYS,
        "default",
        "door",
        "{'gatewayClassName': 'door', 'listeners': [{'name': 'a', 'protocol': 'HTTP', 'port': %d}]}"
            .formatted(port));
    create(
        HTTP,
        "default",
        "door",
        """
        {'parentRefs': [{'name': 'door'}], 'hostnames': ['a.test'], 'rules': [{'filters':
          [{'type': 'RequestRedirect', 'requestRedirect': {'hostname': 'b.test'}}]}]}
        """);
    try (ComponentProcess gateway = gateway(cluster, directory, port)) {
      awaitStatus(CLASSES, "'reason':'Accepted'");
      awaitStatus(GATEWAYS, "'attachedRoutes':1");
      awaitStatus(HTTP, "'reason':'Accepted'");
      assertThat(request(gateway.port("gateway started"))).contains(" 302 ", "http://b.test");
      create(
          GRPC,
          "default",
          "door",
          """
          {'parentRefs': [{'name': 'door'}], 'hostnames': ['rpc.test'],
           'rules': [{'backendRefs': [{'namespace': 'kube-public', 'name': 'rpc', 'port': 90}]}]}
          """);
      awaitStatus(GRPC, "RefNotPermitted");
      create(
          GRANTS,
          "kube-public",
          "door",
          """
          {'from': [{'group': '%s', 'kind': 'GRPCRoute', 'namespace': 'default'}],
           'to': [{'group': '', 'kind': 'Service'}]}
          """
              .formatted(GROUP));
      awaitStatus(GRPC, "BackendNotFound");
      awaitStatus(GATEWAYS, "'attachedRoutes':2");
      all(HTTP, "default").delete("door", DeleteOptions.DEFAULT);
      awaitStatus(GATEWAYS, "'attachedRoutes':1");
      assertThat(request(port)).contains(" 404 ");
    }
  }
}
