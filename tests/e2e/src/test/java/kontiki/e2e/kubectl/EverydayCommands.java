package kontiki.e2e.kubectl;

import static kontiki.e2e.fixture.TestNamespace.IMAGE;
import static kontiki.e2e.support.SampleServer.RESPONSE;
import static kontiki.e2e.support.SampleServer.awaitPodsRespond;
import static kontiki.e2e.support.SampleServer.url;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import org.junit.jupiter.api.Test;

/** Tests of the kubectl commands that a new user tries first. They need a shared cluster. */
public interface EverydayCommands {
  @Test
  default void theKubeconfigHasTheClustersContext(TestNamespace namespace) {
    namespace.kubectl("config get-contexts").succeeds("^\\* +kontiki ");
  }

  @Test
  default void aReplicaSetIsShownScaledAndRepaired(TestNamespace namespace) {
    String pod = createReplicaSet(namespace).getFirst().getMetadata().getName();
    namespace.kubectl("get pods --show-labels").succeeds("app=kubia");
    Poll.within(20, () -> namespace.kubectl("get rs").succeeds("kubia +3 +3 +3"));
    namespace.kubectl("get pods -o wide").succeeds("10\\.244\\.\\d+\\.\\d+ +kn[12]");
    namespace.kubectl("get rs kubia -o yaml").succeeds("kind: ReplicaSet");
    Poll.within(20, () -> namespace.kubectl("describe pod", pod).succeeds("Normal +Started"));
    Poll.within(20, () -> namespace.kubectl("describe rs kubia").succeeds("SuccessfulCreate"));
    Poll.within(20, () -> namespace.kubectl("logs", pod).succeeds("Kubia server starting"));

    namespace.kubectl("delete pod", pod).succeeds("deleted");
    namespace.kubectl("get pod", pod).fails("NotFound");
    namespace.awaitReadyPods(3, "app=kubia");

    namespace.kubectl("scale rs kubia --replicas=5").succeeds("scaled");
    namespace.awaitReadyPods(5, "app=kubia");
    namespace.kubectl("scale rs kubia --replicas=3").succeeds("scaled");
    namespace.awaitReadyPods(3, "app=kubia");
    namespace.kubectl("delete rs/kubia").succeeds("deleted");
    namespace.awaitNoPods();
  }

  @Test
  default void exposedPodsRespondUnlessANetworkPolicyBlocksTheClient(TestNamespace namespace) {
    List<Pod> pods = createReplicaSet(namespace);
    namespace.kubectl("expose rs kubia --port=80 --target-port=8080").succeeds("exposed");
    namespace
        .kubectl("expose rs kubia --name=public --type=NodePort --port=80 --target-port=8080")
        .succeeds("exposed");
    namespace.runPod("client");
    int port = namespace.get(Service.class, "public").getSpec().getPorts().getFirst().getNodePort();
    awaitPodsRespond(3, namespace.host(), url(SharedCluster.FIRST_NODE_IP, port));
    awaitPodsRespond(3, namespace.host(), url(SharedCluster.SECOND_NODE_IP, port));
    // The API server calls webhooks from the host.
    awaitPodsRespond(3, namespace.host(), namespace.serviceUrl("kubia"));
    awaitPodsRespond(3, namespace, "client", namespace.serviceUrl("kubia"));
    for (Pod pod : pods) {
      String name = pod.getMetadata().getName();
      String path = "/api/v1/namespaces/%s/pods/%s:8080/proxy/".formatted(namespace.name(), name);
      namespace.kubectl("get --raw", path).succeeds(RESPONSE + name);
    }

    namespace.applyResource("kubectl/deny-ingress.yaml");
    Poll.within(30, () -> namespace.fetch("client", "http://kubia/").fails("exit code 143"));
    namespace
        .kubectl(
            "patch networkpolicy deny-ingress --type=merge -p",
            """
            {"spec": {"ingress": [{"from": [{"podSelector": {"matchLabels": {"app": "kubia"}}}]}]}}\
            """)
        .succeeds();
    // One request in three returns to the pod that sends it.
    awaitPodsRespond(3, namespace, pods.getFirst().getMetadata().getName(), "http://kubia/");
  }

  @Test
  default void applyingTwiceChangesNothing(TestNamespace namespace) {
    String yaml = "{apiVersion: v1, kind: ConfigMap, metadata: {name: one}, data: {key: value}}";
    namespace.kubectlWithInput("---\n" + yaml, "apply -f -").succeeds("created");
    namespace.kubectlWithInput("---\n" + yaml, "apply -f -").succeeds("unchanged");
  }

  @Test
  default void invalidManifestsAreRejected(TestNamespace namespace) {
    String misspelled =
        Documents.resource("kubectl/replicaset.yaml").replace("replicas", "replica");
    namespace.kubectlWithInput(misspelled, "create -f -").fails("unknown field \"spec.replica\"");
    namespace
        .kubectlWithInput("kind: ConfigMap\nmetadata:\n  name: [broken\n", "create -f -")
        .fails("error converting YAML");
  }

  @Test
  default void aDeploymentRollsOutAndRestarts(TestNamespace namespace) {
    namespace.kubectl("create deployment web --replicas=2 --image", IMAGE).succeeds("created");
    namespace.awaitRollout("deployment/web");
    namespace.kubectl("rollout restart deployment/web").succeeds("restarted");
    namespace.awaitRollout("deployment/web");
    namespace.kubectl("rollout history deployment/web").succeeds("^2 ");
    namespace.kubectl("delete deployment/web").succeeds("deleted");
    namespace.awaitNoPods();
  }

  @Test
  default void aWatchStreamsEvents(TestNamespace namespace) {
    var watch =
        new DetachedCommand(
            namespace.host(),
            "watch",
            namespace.kubectlCommand("get configmaps -w --output-watch-events"));
    watch.awaitOutput(20, "kube-root-ca.crt");
    namespace.kubectl("create configmap streamed --from-literal=a=b").succeeds();
    watch.awaitOutput(20, "ADDED +streamed");
    namespace.kubectl("delete configmap streamed").succeeds();
    watch.awaitOutput(20, "DELETED +streamed");
    watch.stop();
  }

  @Test
  default void aCustomResourceIsServedUntilItsCrdIsDeleted(TestNamespace namespace) {
    namespace.applyResource("kubectl/crd.yaml");
    // The command fails until the CRD has conditions.
    Poll.within(
        20,
        () ->
            namespace.kubectl("wait --for=condition=Established crd/rafts.example.org").succeeds());
    namespace.apply("apiVersion: example.org/v1\nkind: Raft\nmetadata: {name: kon-tiki}\nspec: {}");
    namespace.kubectl("get rafts").succeeds("kon-tiki +9");
    namespace.kubectl("delete --timeout=30s crd/rafts.example.org").succeeds("deleted");
    namespace
        .kubectl("get rafts")
        .fails("doesn't have a resource type|could not find the requested resource");
  }

  @Test
  default void anAdmissionPolicyRejectsAMatchingRequest(TestNamespace namespace) {
    String policy = Documents.resource("kubectl/admission-policy.yaml");
    namespace.apply(policy);
    Poll.within(
        30,
        () ->
            namespace
                .kubectl("create configmap bad --dry-run=server")
                .fails("no map may be called bad"));
    namespace.kubectl("create configmap good --dry-run=server").succeeds();
    namespace.kubectlWithInput(policy, "delete -f -").succeeds();
  }

  private static List<Pod> createReplicaSet(TestNamespace namespace) {
    namespace
        .kubectlWithInput(Documents.resource("kubectl/replicaset.yaml"), "create -f -")
        .succeeds("replicaset.apps/kubia created");
    return namespace.awaitReadyPods(3, "app=kubia");
  }
}
