package kontiki.e2e;

import static kontiki.e2e.fixture.TestNamespace.IMAGE;
import static kontiki.e2e.support.SampleServer.RESPONSE;
import static org.assertj.core.api.Assertions.assertThat;

import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.SharedCluster;
import kontiki.e2e.fixture.TestNamespace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Jobs, StatefulSets, rollouts and preemption, and the commands that explain them. */
@Tag("cluster")
class WorkloadsTest {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.perJvm();

  @Test
  void aJobCompletesAndAFailedOneReportsWhy(TestNamespace namespace) {
    namespace.kubectl("create job greet --image=" + IMAGE + " -- echo hello from a job").succeeds();
    namespace.applyResource("workloads/failing-job.yaml");
    namespace.kubectl("wait --for=condition=complete --timeout=60s job/greet").succeeds();
    namespace.kubectl("logs job/greet").succeeds("hello from a job");
    namespace.kubectl("get job greet").succeeds("greet +Complete +1/1");
    namespace.kubectl("wait --for=condition=failed --timeout=60s job/fails").succeeds();
    Poll.within(20, () -> namespace.kubectl("describe job fails").succeeds("BackoffLimitExceeded"));
    namespace.kubectl("delete job greet fails").succeeds();
    namespace.awaitNoPods();
  }

  @Test
  void aStatefulSetHasStableNamesAndRollsOutAndBack(TestNamespace namespace) {
    namespace.applyResource("workloads/statefulset.yaml");
    namespace.awaitReadyPods(2, "app=db");
    Poll.within(
        30, () -> namespace.fetch("db-0", "http://db-1.db:8080/").succeeds(RESPONSE + "db-1"));
    namespace.kubectl("set env statefulset/db VERSION=two").succeeds();
    namespace.awaitRollout("statefulset/db");
    namespace.exec("db-0", "env").succeeds("^VERSION=two$");
    namespace.kubectl("rollout undo statefulset/db").succeeds();
    namespace.awaitRollout("statefulset/db");
    namespace.exec("db-0", "env").succeeds("^VERSION=one$");
    namespace.kubectl("delete statefulset/db").succeeds();
    namespace.awaitNoPods();
  }

  @Test
  void clusterDnsNamesResolveInPods(TestNamespace namespace) {
    namespace.runPod("web", "--expose", "--port=8080");
    namespace.runPod("client");
    Poll.within(20, () -> namespace.fetch("client", "http://web:8080/").succeeds(RESPONSE + "web"));
    namespace
        .fetch("client", "http://web.%s.svc.cluster.local:8080/".formatted(namespace.name()))
        .succeeds(RESPONSE + "web");
    namespace
        .exec("client", "nslookup kubernetes.default.svc.cluster.local")
        .succeeds("10\\.96\\.0\\.1$");
    namespace
        .exec("client", "wget -qO- http://absent/")
        .fails("can't resolve|NXDOMAIN|bad address");
  }

  @Test
  void aBadRolloutIsExplainedAndUndoneAndSoIsADeletion(TestNamespace namespace) {
    namespace.kubectl("create deployment shop --replicas=2 --image", IMAGE).succeeds();
    namespace.awaitRollout("deployment/shop");
    awaitFieldManager(namespace, "deployment", "kube-controller-manager");
    awaitFieldManager(namespace, "pod", "kubelet");

    namespace.kubectl("set image deployment/shop kubia=kontiki/missing").succeeds();
    Poll.within(
        30,
        () ->
            namespace
                .ctl("tree deployment/shop")
                .succeeds("─ replicaset.apps/shop-[0-9a-f]+  0/1$"));
    namespace
        .ctl("tree deployment/shop -o json")
        .succeeds("\"owns\":\\[\\{\"object\":\"replicaset.apps/shop-");
    String pending = "get pods -o name --field-selector status.phase=Pending,spec.nodeName!=";
    String stuck = Poll.value(30, () -> namespace.kubectl(pending).extract("^pod/(shop-\\S+)"));
    namespace.ctl("why pod/" + stuck).succeeds(stuck + " is on kn\\d");
    String created =
        namespace
            .ctl("history deployment/shop")
            .succeeds(
                "image: \"kontiki/kubia\" -> \"kontiki/missing\"", "^revision \\d+ .* kubectl-set$")
            .extract("^revision (\\d+) .*\\n  created$");

    String undo = "undo deployment/shop --to=" + created;
    namespace
        .ctl(undo + " --dry-run -o json")
        .succeeds("\"dryRun\":true,.*\"before\":\"kontiki/missing\",\"now\":\"kontiki/kubia\"");
    namespace.ctl(undo).succeeds("restored to revision");
    namespace.awaitRollout("deployment/shop");

    namespace.kubectl("delete deployment shop").succeeds();
    namespace.awaitNoPods();
    namespace.ctl("history deployment/shop -o json").succeeds("\"before\":\"there\"");
    namespace.ctl(undo).succeeds("deployment.apps/shop recreated");
    namespace.awaitReadyPods(2, "app=shop");
  }

  @Test
  void anUnschedulablePodIsExplainedAndAHighPriorityPodPreemptsAnother(TestNamespace namespace) {
    namespace.apply(podWithHostPort("one", ""));
    namespace.apply(podWithHostPort("two", ""));
    namespace.awaitReadyPods(2, "app in (one, two)");
    namespace.apply(podWithHostPort("three", ""));
    Poll.within(
        30,
        () ->
            namespace
                .ctl("why pod/three")
                .succeeds("free ports for the requested pod ports \\(NodePorts\\)"));
    namespace.ctl("why pod/three -o json").succeeds("\"plugin\":\"NodePorts\"");
    awaitFieldManager(namespace, "pod", "kube-scheduler");

    namespace.kubectl("create priorityclass important --value=1000").succeeds();
    namespace.apply(podWithHostPort("urgent", "important"));
    namespace.awaitReadyPods(1, "app=urgent");
    Poll.within(30, () -> namespace.kubectl("get events").succeeds("Preempted by pod"));
    namespace.kubectl("delete priorityclass important").succeeds();
  }

  @Test
  void anEphemeralContainerSeesTheProcessesOfItsTarget(TestNamespace namespace) {
    namespace.runPod("main");
    String target = namespace.exec("main", "md5sum /proc/1/cmdline").output();
    namespace
        .kubectl(
            "debug main --container=debugger --target=main --image="
                + IMAGE
                + " -- md5sum /proc/1/cmdline")
        .succeeds();
    Poll.within(
        30,
        () -> assertThat(namespace.kubectl("logs main -c debugger").output()).isEqualTo(target));
    String state = "jsonpath={.status.ephemeralContainerStatuses[0].state.terminated}";
    Poll.within(30, () -> namespace.kubectl("get pod main -o", state).succeeds("\"exitCode\":0"));
    namespace.awaitReadyPods(1, "run=main");
  }

  /** The host port allows one such pod on each node. */
  private static String podWithHostPort(String name, String priorityClass) {
    return """
    apiVersion: v1
    kind: Pod
    metadata: {name: %1$s, labels: {app: %1$s}}
    spec:
      priorityClassName: "%2$s"
      containers: [{name: main, image: %3$s, ports: [{containerPort: 8080, hostPort: 7070}]}]
    """
        .formatted(name, priorityClass, IMAGE);
  }

  private static void awaitFieldManager(TestNamespace namespace, String kind, String manager) {
    String managers = "jsonpath={.items[*].metadata.managedFields[*].manager}";
    Poll.within(
        20,
        () ->
            namespace
                .kubectl("get " + kind + " --show-managed-fields -o", managers)
                .succeeds("(^| )" + manager + "( |$)"));
  }
}
