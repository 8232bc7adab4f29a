package kontiki.e2e;

import static kontiki.e2e.fixture.TestNamespace.IMAGE;
import static org.assertj.core.api.Assertions.assertThat;

import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import kontiki.e2e.support.Components;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Workloads during a drain and an API server restart, and on simulated nodes. */
@Tag("long")
class DisruptionsTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perClass("--nodes=2");

  @Test
  void aDrainRespectsThePodDisruptionBudget(TestNamespace namespace) {
    namespace.kubectl("create deployment many --replicas=4 --image", IMAGE).succeeds();
    assertThat(namespace.awaitReadyPods(4, "app=many"))
        .anyMatch(pod -> pod.getSpec().getNodeName().equals("kn2"));
    namespace
        .kubectl("create poddisruptionbudget many --selector=app=many --min-available=3")
        .succeeds();
    Poll.within(20, () -> namespace.kubectl("get pdb many").succeeds("many +3 +N/A +1"));

    namespace.kubectl("drain kn2 --ignore-daemonsets --grace-period=1 --timeout=180s").succeeds();
    namespace.awaitReadyPods(4, "app=many");
    assertThat(namespace.pods("app=many"))
        .allMatch(pod -> pod.getSpec().getNodeName().equals("kn1"));
    namespace.kubectl("uncordon kn2").succeeds();
  }

  @Test
  void simulatedNodesAcceptPodsAndAreRemoved(TestNamespace namespace) {
    namespace
        .host()
        .kontiki("simulate --nodes 20 --pods 40 --deployment --yes")
        .succeeds("^40 pods deleted");
    namespace.kubectl("get nodes").lacks("simulated");
    namespace.kubectl("get namespaces").lacks("simulation");
  }

  @Test
  void theTimelineKeepsAnOomKillAfterARolloutARestartAndADeletion(TestNamespace namespace) {
    namespace.kubectl("create configmap resize --from-literal=IMAGES=4000").succeeds();
    namespace.applyResource("workloads/out-of-memory.yaml");
    Poll.within(
        90, () -> namespace.kubectl("get pods -o jsonpath={..lastState}").succeeds("OOMKilled"));
    namespace.kubectl("patch configmap resize -p", "{\"data\": {\"IMAGES\": \"4\"}}").succeeds();
    namespace.kubectl("rollout restart deployment/resize").succeeds();
    namespace.awaitRollout("deployment/resize");
    awaitOomKillInTimeline(namespace);
    namespace.ctl("events --grep OOM").succeeds("Container app ran out of memory");

    new Components(namespace.host()).killAndAwaitRestart("apiserver");
    awaitOomKillInTimeline(namespace);

    namespace.kubectl("delete deployment,configmap resize").succeeds();
    namespace.awaitNoPods();
    awaitOomKillInTimeline(namespace);
  }

  private static void awaitOomKillInTimeline(TestNamespace namespace) {
    Poll.within(
        90,
        () ->
            namespace
                .ctl("timeline deployment/resize")
                .succeeds(
                    "OOMKilled  container app ran out of memory \\(limit 32Mi\\).*\\n.*\\| loading"
                        + " 4000 images",
                    "data.IMAGES: \"4000\" -> \"4\"",
                    "Pod/resize-.*  Deleted",
                    "^  logs +back to ")
                .lacks("Incomplete|spec.nodeName"));
  }
}
