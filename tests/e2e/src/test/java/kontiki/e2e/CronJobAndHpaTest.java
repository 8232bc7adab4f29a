package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A CronJob and a HorizontalPodAutoscaler act on the real clock and on real CPU usage. */
@Tag("long")
class CronJobAndHpaTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perJvm();

  @Test
  void aCronJobRunsManuallyAndOnSchedule(TestNamespace namespace) {
    namespace
        .kubectl(
            "create cronjob tick --image",
            TestNamespace.IMAGE,
            "--schedule=* * * * *",
            "--",
            "true")
        .succeeds();
    namespace.kubectl("create job manual --from=cronjob/tick").succeeds();
    namespace.kubectl("wait --for=condition=complete --timeout=60s job/manual").succeeds();
    Poll.within(120, () -> namespace.kubectl("get jobs").succeeds("tick-\\d+ +Complete"));
    namespace.kubectl("delete cronjob tick").succeeds();
    namespace.awaitNoPods();
  }

  @Test
  void anHpaScalesADeploymentUpAndDown(TestNamespace namespace) {
    namespace.applyResource("workloads/autoscaled.yaml");
    String first = namespace.awaitReadyPods(1, "app=load").getFirst().getMetadata().getName();
    namespace.exec(first, "touch /busy").succeeds();
    namespace.kubectl("autoscale deployment load --min=1 --max=2 --cpu-percent=50").succeeds();
    namespace
        .kubectl(
            "patch hpa load -p",
            "{\"spec\": {\"behavior\": {\"scaleDown\": {\"stabilizationWindowSeconds\": 0}}}}")
        .succeeds();
    awaitReplicas(namespace, 2);

    namespace.exec(first, "rm /busy").succeeds();
    awaitReplicas(namespace, 1);
    Poll.within(
        30,
        () -> namespace.kubectl("describe hpa load").succeeds("SuccessfulRescale.*New size: 1"));
  }

  private static void awaitReplicas(TestNamespace namespace, int count) {
    Poll.within(
        120,
        () ->
            assertThat(namespace.get(Deployment.class, "load").getSpec().getReplicas())
                .isEqualTo(count));
  }
}
