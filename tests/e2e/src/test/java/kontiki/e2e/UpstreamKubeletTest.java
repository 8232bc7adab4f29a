package kontiki.e2e;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static kontiki.e2e.fixture.LocalCommands.words;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.fixture.Testbed;
import kontiki.e2e.kubelet.NodePair;
import kontiki.e2e.kubelet.PodStartup;
import kontiki.e2e.support.Variables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Kubernetes' kubelet joins as node-b, as docs/multi-node.md describes. KUBELET_VERSION selects it.
 * If PODS is set, the test also prints how fast each node starts that many pods.
 */
@Tag("long")
class UpstreamKubeletTest {
  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: on-%1$s, labels: {app: both}}
      spec:
        nodeName: %1$s
        containers:
        - {name: main, image: kontiki/kubia, imagePullPolicy: Never, ports: [{containerPort: 8080, hostPort: 8088}]}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host ours;
  private Host upstream;
  private TestNamespace namespace;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void kubernetesKubeletJoinsRunsPodsAndGetsNewCas() throws IOException {
    String version = Variables.text("KUBELET_VERSION").orElse("1.33");
    String config = "--config=" + LocalCommands.resource("kubelet/init-config.yaml");
    var nodes = new NodePair(testbed, version, "resolvConf: ''", config);
    ours = nodes.ours;
    upstream = nodes.upstream;
    namespace = new Cluster(ours).namespace("default");

    testbed.step("a bootstrap token can read the configuration, and both kubelets use init's");
    String get =
        "--kubeconfig /var/lib/kubelet/bootstrap.conf -n kube-system get -o yaml configmap";
    upstream
        .run(concat(upstream.kubectlCommand(), words(get, "kubelet-config", "kubeadm-config")))
        .succeeds("^ +kubelet: ", "^ +common: ", "^ +kubelet-client-ca.crt: ");
    ours.kubectl("get nodes -o jsonpath={.items[*].status.allocatable.cpu}")
        .succeeds("^\\d*877m \\d*877m$");

    testbed.step("pods on both nodes reach each other and their Service");
    namespace.apply(POD.formatted(ours.name()));
    namespace.apply(POD.formatted(upstream.name()));
    namespace.kubectl("expose pod on-node-a --name both --port 80 --target-port 8080").succeeds();
    namespace.awaitReadyPods(2, "app=both");
    assertReaches(ours, upstream);
    assertReaches(upstream, ours);
    namespace.kubectl("logs on-node-b").succeeds("Kubia server starting");
    namespace.exec("on-node-b", "hostname").succeeds("^on-node-b$");

    var startup = new PodStartup(nodes, Variables.number("PODS", 0));
    if (startup.count() > 0) {
      for (Host node : List.of(upstream, ours, ours, upstream, upstream, ours)) {
        testbed.step(startup.measure(node));
      }
    }

    testbed.step("a CA that the kubelet does not use is rotated, and then its own, step by step");
    ours.kontiki("pki rotate node").succeeds("no longer trusted");
    rotateTheKubeletsCa();
    Poll.within(60, () -> namespace.exec("on-node-b", "hostname").succeeds("^on-node-b$"));
  }

  /** Requests the other node's pod, the Service, and the other node's host port. */
  private void assertReaches(Host from, Host to) {
    String client = "on-" + from.name();
    String greeting = "hit on-" + to.name();
    String podIp = namespace.get(Pod.class, "on-" + to.name()).getStatus().getPodIP();
    String service = "http://both.default.svc.cluster.local/";
    Poll.within(20, () -> namespace.fetch(client, "http://" + podIp + ":8080/").succeeds(greeting));
    Poll.within(20, () -> namespace.fetch(client, service).succeeds("hit on-"));
    Poll.within(20, () -> from.curl("http://" + to.address() + ":8088/").succeeds(greeting));
  }

  private void rotateTheKubeletsCa() {
    String rotate = "pki rotate apiserver-node";
    ours.kontiki(rotate).fails("node-b: make sure their kubelets trust");
    copyClientCa();
    ours.kontiki(rotate, "--step").succeeds();

    ours.kontiki(rotate).fails("node-b: have their kubelets request");
    // NodePair restarts the kubelet. The CSR of a Ready node is not approved automatically.
    upstream.shell("rm -r /var/lib/kubelet/pki; kill -9 $(</run/kubelet.pid)").succeeds();
    String pending = "^(\\S+) .*system:bootstrap:.*Pending";
    String csr = Poll.value(60, () -> ours.kubectl("get csr").extract(pending));
    ours.kubectl("certificate approve", csr).succeeds();
    String certificate = "/var/lib/kubelet/pki/kubelet-server-current.pem";
    Poll.within(60, () -> upstream.run("test", "-L", certificate).succeeds());
    ours.kontiki(rotate, "--step").succeeds("no longer trusted");
    copyClientCa();
  }

  private void copyClientCa() {
    String cas = ours.read(Host.DATA_DIR + "/pki/apiserver-node/ca.crt");
    upstream.write("/var/lib/kubelet/client-ca.crt", cas);
  }
}
