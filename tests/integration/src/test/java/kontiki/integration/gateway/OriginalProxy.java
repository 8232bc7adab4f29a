package kontiki.integration.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.chaos.fault.PeerProxyNetwork;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.embedded.ClusterFiles;
import kontiki.orchestrator.embedded.EmbeddedApiServer;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;

/** A process of nginx or Traefik that serves the scenarios on loopback. */
record OriginalProxy(Process process, int plainPort, int securePort) implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  static OriginalProxy nginx(
      List<IngressScenario> scenarios, Map<String, EchoPod> pods, Path directory)
      throws IOException {
    int plain = PeerProxyNetwork.freePort();
    int secure = PeerProxyNetwork.freePort();
    var pair =
        SelfSignedCertificates.generate(CertificateSet.API_SERVER, List.of("a"), Instant.now());
    Files.writeString(directory.resolve("tls.crt"), pair.certificates());
    Files.writeString(directory.resolve("tls.key"), pair.key());
    Files.writeString(directory.resolve("users"), IngressScenario.USERS);
    Files.writeString(
        directory.resolve("nginx.conf"), NginxConfiguration.of(scenarios, pods, plain, secure));
    // Debian installs nginx outside of an ordinary user's PATH.
    ProcessBuilder command =
        new ProcessBuilder(
            "sh", "-c", "PATH=$PATH:/usr/sbin exec nginx -e stderr -p \"$PWD\" -c nginx.conf");
    return start(command, directory, plain, secure, 404);
  }

  /** Traefik keeps its routes after the API server has stopped. */
  static OriginalProxy traefik(
      List<IngressScenario> scenarios, Map<String, EchoPod> pods, Path directory)
      throws IOException, InterruptedException {
    try (ClusterFiles files = ClusterFiles.create()) {
      files.issueCertificates(List.of());
      try (EmbeddedApiServer server =
          new EmbeddedApiServer(
              files, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
        server.awaitReady(TIMEOUT);
        createObjects(server.connect("test"), scenarios, pods);
        Files.writeString(
            directory.resolve("middlewares.yaml"),
            "http: {middlewares: {office: {ipAllowList: {sourceRange: [192.0.2.0/24]}}}}");
        int plain = PeerProxyNetwork.freePort();
        int secure = PeerProxyNetwork.freePort();
        ProcessBuilder command =
            new ProcessBuilder(
                "traefik",
                "--global.checkNewVersion=false",
                "--providers.providersThrottleDuration=10ms",
                "--entryPoints.web.address=127.0.0.1:" + plain,
                "--entryPoints.websecure.address=127.0.0.1:" + secure,
                "--entryPoints.websecure.http.tls=true",
                "--providers.file.filename=middlewares.yaml",
                "--providers.kubernetesIngress.allowExternalNameServices=true",
                "--providers.kubernetesIngress.allowEmptyServices=true");
        String kubeconfig = server.kubeconfig("traefik", EmbeddedApiServer.ADMIN_GROUPS, "default");
        command.environment().put("KUBECONFIG", files.writeKubeconfig(kubeconfig).toString());
        return start(command, directory, plain, secure, 403);
      }
    }
  }

  private static void createObjects(
      ApiClient api, List<IngressScenario> scenarios, Map<String, EchoPod> pods) {
    api.resource(IngressClass.class)
        .create(GatewayUnderTest.ingressClass("traefik", "traefik.io/ingress-controller"));
    // The API server refuses a loopback address in an EndpointSlice.
    pods.forEach((name, pod) ->
        api.resource(Service.class)
            .create(
                GatewayUnderTest.service("default", name, pod.address().getPort())
                    .edit()
                    .editSpec()
                    .withType("ExternalName")
                    .withExternalName("127.0.0.1")
                    .endSpec()
                    .build()));
    api.resource(Service.class).create(GatewayUnderTest.service("default", "down", 80));
    scenarios.forEach(one -> one.ingresses().forEach(api.resource(Ingress.class)::create));
    // It responds with 403 once Traefik has read both the objects and the middlewares.
    api.resource(Ingress.class)
        .create(
            GatewayUnderTest.read(
                Ingress.class,
                """
                {'metadata': {'namespace': 'default', 'name': 'ready',
                  'annotations': {'%srouter.middlewares': 'office@file'}},
                 'spec': {'rules': [{'host': 'ready', 'http': {'paths': [{'path': '/', 'pathType': 'Prefix',
                  'backend': {'service': {'name': 'red', 'port': {'name': 'http'}}}}]}}]}}
                """
                    .formatted(IngressScenario.TRAEFIK)));
  }

  private static OriginalProxy start(
      ProcessBuilder command, Path directory, int plain, int secure, int readyStatus)
      throws IOException {
    Path log = directory.resolve("log");
    Process process =
        command
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    OriginalProxy proxy = new OriginalProxy(process, plain, secure);
    try (ProxyClient client = new ProxyClient(plain, secure)) {
      for (boolean isHttp2 : List.of(false, true)) {
        var probe = new ProxyClient.Request(isHttp2, "GET", "/", Map.of("host", "ready"), 0);
        await()
            .atMost(TIMEOUT)
            .failFast(() -> assertThat(process.isAlive()).as(Files.readString(log)).isTrue())
            .ignoreExceptionsInstanceOf(ConnectException.class)
            .until(() -> client.send(probe).status() == readyStatus);
      }
    } catch (RuntimeException | AssertionError e) {
      proxy.close();
      throw e;
    }
    return proxy;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
