package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.client.ListOptions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Conformance tests for kubectl commands on running pods. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class KubectlTest {
  @Test
  @DisplayName(
      "Kubectl client Kubectl describe should check if kubectl describe prints relevant information"
          + " for rc and pods")
  void describePrintsRelevantFields(TestNamespace space) {
    createController(space, 1);
    String pod = WorkloadFixtures.name(WorkloadFixtures.awaitReady(space, "web", 1).getFirst());
    space.kubectl("expose", "rc", "web", "--port=80", "--target-port=8080");
    assertThat(space.kubectl("describe", "pod", pod))
        .contains("Name:", "Namespace:", "Node:", "Labels:", "app=web", "Status:", "Running")
        .contains("IP:", "Controlled By:", "ReplicationController/web", "Image:", "State:")
        .contains("QoS Class:");
    assertThat(space.kubectl("describe", "rc", "web"))
        .contains("Name:", "Namespace:", "Selector:", "app=web", "Labels:", "Annotations:")
        .contains("1 current / 1 desired", "1 Running / 0 Waiting / 0 Succeeded / 0 Failed")
        .contains("Pod Template:", "Image:", "Events:");
    assertThat(space.kubectl("describe", "service", "web"))
        .contains("Name:", "Namespace:", "Labels:", "Selector:", "Type:", "ClusterIP", "IP:")
        .contains("Port:", "Endpoints:", "Session Affinity:");
    String node =
        WorkloadFixtures.name(space.of(Node.class).list(ListOptions.ALL).items().getFirst());
    assertThat(space.kubectl("describe", "node", node))
        .contains("Name:", "Labels:", "Annotations:", "CreationTimestamp:", "Conditions:", "Type")
        .contains("Status", "LastHeartbeatTime", "LastTransitionTime", "Reason", "Message")
        .contains("Addresses:", "Capacity:", "Kernel Version:", "OS Image:")
        .contains("Container Runtime Version:", "Kubelet Version:");
    assertThat(space.kubectl("describe", "namespace", space.name()))
        .contains("Name:", "Labels:", "Annotations:", "Status:", "Active")
        .contains("No resource quota", "No LimitRange resource.");
  }

  @Test
  @DisplayName(
      "Kubectl client Kubectl diff should check if kubectl diff finds a difference for Deployments")
  void diffShowsChangedImage(TestNamespace space, @TempDir Path directory) throws Exception {
    space.create(
        Deployment.class,
        "metadata: {name: web}\n"
            + WorkloadFixtures.spec("web", TestNamespace.IMAGE, "replicas: 1"));
    Path changed = directory.resolve("web.yaml");
    Files.writeString(
        changed,
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n"
            + WorkloadFixtures.spec("web", WorkloadFixtures.IDLE, "replicas: 1"));
    Process diff =
        new ProcessBuilder(
                "kubectl",
                "--kubeconfig",
                space.kubeconfig().toString(),
                "--namespace",
                space.name(),
                "diff",
                "-f",
                changed.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(diff.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(diff.waitFor()).as(output).isEqualTo(1);
    assertThat(output)
        .containsPattern("(?m)^-.*image: " + TestNamespace.IMAGE + "$")
        .containsPattern("(?m)^\\+.*image: " + WorkloadFixtures.IDLE + "$");
  }

  @Test
  @DisplayName("Kubectl client Kubectl expose should create services for rc")
  void exposeCreatesServices(TestNamespace space) {
    createController(space, 1);
    WorkloadFixtures.awaitReady(space, "web", 1);
    space.kubectl("expose", "rc", "web", "--name=one", "--port=1234", "--target-port=8080");
    assertExposes(space, "one", 1234);
    space.kubectl("expose", "service", "one", "--name=two", "--port=2345", "--target-port=8080");
    assertExposes(space, "two", 2345);
  }

  private static void assertExposes(TestNamespace space, String service, int port) {
    assertThat(space.of(Service.class).get(service).getSpec().getPorts())
        .singleElement()
        .satisfies(one -> assertThat(one.getPort()).isEqualTo(port))
        .satisfies(one -> assertThat(one.getTargetPort().getIntVal()).isEqualTo(8080));
    Endpoints endpoints =
        space.await(Endpoints.class, service, "had an address", one -> !one.getSubsets().isEmpty());
    assertThat(endpoints.getSubsets().getFirst().getPorts())
        .singleElement()
        .satisfies(one -> assertThat(one.getPort()).isEqualTo(8080));
  }

  @Test
  @DisplayName("Kubectl client Kubectl label should update the label on a resource")
  void labelAddsAndRemoves(TestNamespace space) {
    Pod pod = WorkloadFixtures.idlePod(space, "web", "web", "");
    assertThat(space.awaitReady(WorkloadFixtures.name(pod))).isNotNull();
    space.kubectl("label", "pods", "web", "testing-label=testing-label-value");
    assertThat(space.kubectl("get", "pod", "web", "-L", "testing-label"))
        .contains("testing-label-value");
    space.kubectl("label", "pods", "web", "testing-label-");
    assertThat(space.kubectl("get", "pod", "web", "-L", "testing-label"))
        .doesNotContain("testing-label-value");
  }

  @Test
  @DisplayName("Kubectl client Kubectl patch should add annotations for pods in rc")
  void patchAnnotatesPods(TestNamespace space) {
    createController(space, 2);
    for (Pod pod : WorkloadFixtures.awaitReady(space, "web", 2)) {
      String annotation = "{\"metadata\":{\"annotations\":{\"x\":\"y\"}}}";
      space.kubectl("patch", "pod", WorkloadFixtures.name(pod), "-p", annotation);
    }
    assertThat(WorkloadFixtures.awaitReady(space, "web", 2))
        .allMatch(pod -> "y".equals(pod.getMetadata().getAnnotations().get("x")));
  }

  @Test
  @DisplayName("Kubectl client Kubectl replace should update a single-container pod's image")
  void replaceChangesTheImage(TestNamespace space, @TempDir Path directory) throws IOException {
    space.kubectl("run", "web", "--image=" + TestNamespace.IMAGE, "--labels=run=web");
    assertThat(space.awaitReady("web").getMetadata().getLabels()).containsEntry("run", "web");
    String pod = space.kubectl("get", "pod", "web", "-o", "json");
    Path changed = directory.resolve("web.json");
    Files.writeString(
        changed,
        pod.replace(
            "\"image\": \"%s\"".formatted(TestNamespace.IMAGE),
            "\"image\": \"%s\"".formatted(WorkloadFixtures.IDLE)));
    space.kubectl("replace", "-f", changed.toString());
    assertThat(WorkloadFixtures.image(space.of(Pod.class).get("web")))
        .isEqualTo(WorkloadFixtures.IDLE);
  }

  @Test
  @DisplayName(
      "Kubectl client Kubectl run pod should create a pod from an image when restart is Never")
  void runCreatesPod(TestNamespace space) {
    space.kubectl("run", "web", "--restart=Never", "--image=" + TestNamespace.IMAGE);
    Pod pod = space.of(Pod.class).get("web");
    assertThat(WorkloadFixtures.image(pod)).isEqualTo(TestNamespace.IMAGE);
    assertThat(pod.getSpec().getRestartPolicy()).isEqualTo("Never");
  }

  @Test
  @DisplayName(
      "Kubectl client Kubectl server-side dry-run should check if kubectl can dry-run update Pods")
  void dryRunChangesNothing(TestNamespace space) {
    space.kubectl("run", "web", "--image=" + TestNamespace.IMAGE, "--labels=run=web");
    assertThat(space.awaitReady("web")).isNotNull();
    String patch =
        "{\"spec\":{\"containers\":[{\"name\":\"web\",\"image\":\"%s\"}]}}"
            .formatted(WorkloadFixtures.IDLE);
    assertThat(space.kubectl("patch", "pod", "web", "-p", patch, "--dry-run=server"))
        .contains("patched");
    assertThat(WorkloadFixtures.image(space.of(Pod.class).get("web")))
        .isEqualTo(TestNamespace.IMAGE);
  }

  @Test
  @DisplayName("Kubectl client Update Demo should create and stop a replication controller")
  void createsAndDeletesReplicationController(TestNamespace space, @TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("web.yaml");
    Files.writeString(file, "apiVersion: v1\nkind: ReplicationController\n" + controller(2));
    space.kubectl("create", "-f", file.toString());
    WorkloadFixtures.awaitReady(space, "web", 2);
    assertThat(runningImages(space)).hasSize(2).containsOnly(TestNamespace.IMAGE);
    space.kubectl("delete", "--grace-period=0", "--force", "-f", file.toString());
    assertThat(space.kubectl("get", "rc,svc", "-l", "app=web", "--no-headers"))
        .contains("No resources found");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
  }

  @Test
  @DisplayName("Kubectl client Update Demo should scale a replication controller")
  void scalesDownAndUp(TestNamespace space) {
    createController(space, 2);
    WorkloadFixtures.awaitReady(space, "web", 2);
    for (int replicas : List.of(1, 2)) {
      space.kubectl("scale", "rc", "web", "--replicas=" + replicas, "--timeout=2m");
      WorkloadFixtures.awaitReady(space, "web", replicas);
      assertThat(runningImages(space)).hasSize(replicas);
    }
  }

  /** Returns the images of the running containers, as printed by a kubectl template. */
  private static List<String> runningImages(TestNamespace space) {
    String template =
        "{{range .items}}{{range .status.containerStatuses}}{{if .state.running}}{{.image}}"
            + "{{\"\\n\"}}{{end}}{{end}}{{end}}";
    return space
        .kubectl("get", "pods", "-l", "app=web", "-o", "go-template=" + template)
        .lines()
        .map(image -> image.replaceFirst("^docker.io/", "").replaceFirst(":latest$", ""))
        .toList();
  }

  @Test
  @DisplayName("Kubectl logs logs should be able to retrieve and filter logs")
  void logsAreFiltered(TestNamespace space) {
    HasMetadata pod =
        space.create(
            Pod.class,
            """
            metadata: {name: talk}
            spec: {terminationGracePeriodSeconds: 1, containers: [{name: main, image: %s,
              command: [sh, -c, 'i=0; while true; do i=$((i+1)); echo line $i; usleep 100000;
                test $i = 50 && touch /tmp/late; done'],
              readinessProbe: {exec: {command: [test, -f, /tmp/late]}, periodSeconds: 1}}]}
            """
                .formatted(TestNamespace.IMAGE));
    assertThat(space.awaitReady(WorkloadFixtures.name(pod))).isNotNull();
    assertThat(space.kubectl("logs", "talk", "main")).startsWith("line 1\nline 2\n");
    assertThat(space.kubectl("logs", "talk", "main", "--tail=1")).matches("line \\d+\n");
    assertThat(space.kubectl("logs", "talk", "main", "--limit-bytes=1")).isEqualTo("l");
    assertThat(space.kubectl("logs", "talk", "main", "--tail=1", "--timestamps"))
        .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\S* line \\d+\n");
    long recent = space.kubectl("logs", "talk", "main", "--since=1s").lines().count();
    assertThat(space.kubectl("logs", "talk", "main", "--since=24h").lines().count())
        .isGreaterThan(recent);
  }

  private static void createController(TestNamespace space, int replicas) {
    space.create(ReplicationController.class, controller(replicas));
  }

  private static String controller(int replicas) {
    return "metadata: {name: web, labels: {app: web}}\nspec: {replicas: %d, selector: {app: web}, template: %s}\n"
        .formatted(replicas, WorkloadFixtures.template("web", TestNamespace.IMAGE));
  }
}
