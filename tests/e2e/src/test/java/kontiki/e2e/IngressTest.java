package kontiki.e2e;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static kontiki.e2e.fixture.LocalCommands.words;
import static kontiki.e2e.fixture.SharedCluster.FIRST_NODE_IP;
import static kontiki.e2e.support.SampleServer.RESPONSE;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.support.KeyPairFiles;
import kontiki.e2e.support.SampleServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A LoadBalancer Service and an Ingress lead to the pods of a Deployment. */
@Tag("cluster")
class IngressTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perJvm();

  private static final String ADDRESS = "jsonpath={.status.loadBalancer.ingress[0].ip}";

  private TestNamespace namespace;
  private String hostName;

  @BeforeEach
  void deploy(TestNamespace testNamespace) {
    namespace = testNamespace;
    hostName = namespace.name() + ".example";
    namespace.kubectl("create deployment web --image", TestNamespace.IMAGE).succeeds();
    namespace
        .kubectl("expose deployment web --type=LoadBalancer --port=80 --target-port=8080")
        .succeeds();
    namespace.kubectl("create ingress web --rule", hostName + "/*=web:80,tls=web").succeeds();
    Poll.within(60, () -> request("http").succeeds(RESPONSE + "web-"));
  }

  @Test
  void theGatewayReportsItsAddressAndAHostWithoutARoute() {
    Poll.within(
        20,
        () -> namespace.kubectl("get ingress web -o", ADDRESS).succeeds("^" + FIRST_NODE_IP + "$"));
    request("http", "-H", "Host: other.example").succeeds("no route for host 'other.example'");
  }

  @Test
  void allPodsRespondAndARollingRestartLosesNoRequest() {
    namespace.kubectl("scale deployment web --replicas=3").succeeds();
    namespace.awaitReadyPods(3, "app=web");
    String address =
        Poll.value(
            20,
            () ->
                namespace
                    .kubectl("get service web -o", ADDRESS)
                    .extract("^(10\\.200\\.0\\.1\\d+)$"));
    SampleServer.awaitPodsRespond(3, namespace.host(), SampleServer.url(address, 80));

    namespace.kubectl("rollout restart deployment/web").succeeds();
    var rollout =
        CompletableFuture.runAsync(
            () -> namespace.awaitRollout("deployment/web"), Thread.ofVirtual()::start);
    do {
      request("http").succeeds(RESPONSE + "web-");
    } while (!rollout.isDone());
    rollout.join();
  }

  @Test
  void theGatewayServesHttp2AndPicksUpARenewedCertificate() {
    var files = new KeyPairFiles(namespace.host(), namespace.file("tls"));
    for (String commonName : List.of("first", "second")) {
      files.selfSign(commonName, "DNS:" + hostName);
      applySecret("tls web", "--cert=" + files.certificate(), "--key=" + files.key());
      Poll.within(
          20,
          () ->
              request("https", "--cacert", files.certificate(), "-w", "over HTTP/%{http_version}")
                  .succeeds(RESPONSE, "^over HTTP/2$"));
    }
  }

  @Test
  void basicAuthenticationBlocksTheRouteUntilItsSecretExistsAndFollowsChanges() {
    String prefix = "nginx.ingress.kubernetes.io/auth-";
    namespace
        .kubectl("annotate ingress web", prefix + "type=basic", prefix + "secret=users")
        .succeeds();
    Poll.within(20, () -> request("http").succeeds("route is blocked"));
    Poll.within(
        20,
        () ->
            namespace
                .kubectl("get events --field-selector reason=Blocked")
                .succeeds("users does not exist"));
    for (String password : List.of("first", "second")) {
      String hash = namespace.host().run("openssl", "passwd", "-apr1", password).output();
      applySecret("generic users", "--from-literal=auth=ann:" + hash);
      Poll.within(20, () -> request("http", "-u", "ann:" + password).succeeds(RESPONSE + "web-"));
    }
    request("http", "-u", "ann:first").succeeds("authentication is required");
  }

  private void applySecret(String typeAndName, String... flags) {
    namespace.apply(
        namespace
            .kubectl("create secret " + typeAndName + " --dry-run=client -o yaml", flags)
            .output());
  }

  /** Sends a request to the gateway. The command succeeds with any HTTP status. */
  private Result request(String scheme, String... flags) {
    List<String> curl =
        words(
            "curl -sS -m 5 --connect-to",
            "::" + FIRST_NODE_IP + ":",
            scheme + "://" + hostName + "/");
    return namespace.host().run(concat(curl, flags));
  }
}
