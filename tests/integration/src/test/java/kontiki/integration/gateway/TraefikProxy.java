package kontiki.integration.gateway;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.embedded.ClusterFiles;
import kontiki.orchestrator.embedded.EmbeddedApiServer;

/** Traefik, which reads the Ingresses from an in-memory API server. */
final class TraefikProxy extends OriginalProxy {
  private final ClusterFiles files;
  private final EmbeddedApiServer server;
  private final ApiClient api;
  private final List<Ingress> current = new ArrayList<>();

  TraefikProxy(Map<String, EchoPod> pods, Path directory) throws IOException, InterruptedException {
    super(directory);
    files = ClusterFiles.create();
    files.issueCertificates(List.of());
    server =
        new EmbeddedApiServer(files, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    server.awaitReady(TIMEOUT);
    api = server.connect("test");
    api.resource(IngressClass.class)
        .create(GatewayUnderTest.ingressClass("traefik", "traefik.io/ingress-controller"));
    IngressScenario.NAMESPACES.forEach(namespace -> createServices(namespace, pods));
    // Without a default certificate, Traefik would generate one for each change.
    Files.writeString(
        directory.resolve("dynamic.yaml"),
        """
        tls: {stores: {default: {defaultCertificate: {certFile: tls.crt, keyFile: tls.key}}}}
        http:
          middlewares:
            office: {ipAllowList: {sourceRange: [192.0.2.0/24]}}
            ready: {headers: {customResponseHeaders: {X-Added: ready}}}
        """);
    ProcessBuilder command =
        new ProcessBuilder(
            "traefik",
            "--global.checkNewVersion=false",
            "--providers.providersThrottleDuration=10ms",
            "--entryPoints.web.address=127.0.0.1:" + plainPort,
            "--entryPoints.websecure.address=127.0.0.1:" + securePort,
            "--entryPoints.websecure.http.tls=true",
            "--providers.file.filename=dynamic.yaml",
            "--providers.kubernetesIngress.allowExternalNameServices=true",
            "--providers.kubernetesIngress.allowEmptyServices=true");
    String kubeconfig = server.kubeconfig("traefik", EmbeddedApiServer.ADMIN_GROUPS, "default");
    command.environment().put("KUBECONFIG", files.writeKubeconfig(kubeconfig).toString());
    restart(command);
  }

  private void createServices(String namespace, Map<String, EchoPod> pods) {
    api.resource(Namespace.class)
        .create(new NamespaceBuilder().withNewMetadata().withName(namespace).endMetadata().build());
    api.resource(Service.class).create(GatewayUnderTest.service(namespace, "down", 80));
    // The API server refuses a loopback address in an EndpointSlice.
    for (String name : IngressScenario.SERVICES) {
      int port = pods.get(namespace + "-" + name).address().getPort();
      api.resource(Service.class)
          .create(
              GatewayUnderTest.service(namespace, name, port)
                  .edit()
                  .editSpec()
                  .withType("ExternalName")
                  .withExternalName("127.0.0.1")
                  .endSpec()
                  .build());
    }
  }

  @Override
  void serve(IngressScenario scenario) {
    for (Ingress old : current) {
      api.resource(Ingress.class)
          .inNamespace(old.getMetadata().getNamespace())
          .delete(old.getMetadata().getName(), DeleteOptions.DEFAULT);
    }
    current.clear();
    // Traefik sees the changes in order, so it has all of them once it serves this last Ingress.
    String last = "after-" + scenario.ingresses().getFirst().getMetadata().getName();
    current.addAll(scenario.ingresses());
    current.add(
        GatewayUnderTest.read(
            Ingress.class,
            """
            {'metadata': {'namespace': 'one', 'name': '%1$s',
              'annotations': {'%2$srouter.middlewares': 'ready@file', '%2$srouter.priority': '2000'}},
             'spec': {'rules': [{'host': '%1$s', 'http': {'paths': [{'path': '/', 'pathType': 'Prefix',
              'backend': {'service': {'name': 'red', 'port': {'name': 'http'}}}}]}}]}}
            """
                .formatted(last, IngressScenario.TRAEFIK)));
    current.forEach(api.resource(Ingress.class)::create);
    awaitResponse(last, response -> response.headers().containsKey("x-added"));
  }

  @Override
  public void close() throws IOException {
    try (files;
        server) {
      super.close();
    }
  }
}
