package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.util.List;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for the pod lifecycle and pod updates. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class PodTest {
  private static final String POD =
      """
      metadata: {name: %s, labels: {color: red}}
      spec:
        terminationGracePeriodSeconds: 1
        containers: [{name: main, image: kontiki/kubia}]
      """;
  private static final ListOptions RED = ListOptions.labels("color=red");

  @Test
  @DisplayName("Pods should be submitted and removed")
  void createsAndDeletesPod(TestNamespace space) {
    String before = space.of(Pod.class).list(RED).resourceVersion();
    try (Watch<Pod> watch = space.of(Pod.class).watch(RED.watchFrom(before, 120))) {
      start(space, "main");
      assertThat(space.of(Pod.class).list(RED).items()).hasSize(1);
      WatchEvent<Pod> event = watch.next();
      assertThat(event.type()).isEqualTo(WatchEvent.Type.ADDED);
      space.of(Pod.class).delete("main", DeleteOptions.DEFAULT);
      while (event.type() != WatchEvent.Type.DELETED) {
        event = watch.next();
        assertThat(event).as("the next change before the pod is deleted").isNotNull();
      }
      assertThat(event.object().getMetadata().getDeletionTimestamp()).isNotNull();
    }
    assertThat(space.of(Pod.class).list(RED).items()).isEmpty();
  }

  @Test
  @DisplayName("Pods should be updated")
  void updatesLabel(TestNamespace space) {
    start(space, "main");
    space.merge(Pod.class, "main", "{\"metadata\": {\"labels\": {\"color\": \"blue\"}}}");
    assertThat(space.of(Pod.class).list(RED).items()).isEmpty();
    assertThat(space.of(Pod.class).list(ListOptions.labels("color=blue")).items()).hasSize(1);
    assertThat(Pods.isReady(space.of(Pod.class).get("main"))).isTrue();
  }

  @Test
  @DisplayName("Pods should allow activeDeadlineSeconds to be updated")
  void honorsUpdatedActiveDeadline(TestNamespace space) {
    start(space, "main");
    space.merge(Pod.class, "main", "{\"spec\": {\"activeDeadlineSeconds\": 5}}");
    Pod ended = space.await(Pod.class, "main", "ended", Pods::isFinished);
    assertThat(Pods.phase(ended)).isEqualTo("Failed");
    assertThat(ended.getStatus().getReason()).isEqualTo("DeadlineExceeded");
  }

  @Test
  @DisplayName("Pods should delete a collection of pods")
  void deletesCollection(TestNamespace space) {
    List<String> names = List.of("one", "two", "three");
    names.forEach(name -> space.create(Pod.class, POD.formatted(name)));
    names.forEach(space::awaitReady);
    space.of(Pod.class).deleteCollection(DeleteOptions.DEFAULT, RED);
    names.forEach(name -> space.awaitDeleted(Pod.class, name));
    assertThat(space.of(Pod.class).list(RED).items()).isEmpty();
  }

  @Test
  @DisplayName("Pods should get a host IP")
  void reportsHostIp(TestNamespace space) {
    Pod pod = start(space, "main");
    assertThat(pod.getStatus().getHostIP()).matches("[0-9.]+|[0-9a-f:]+");
    assertThat(pod.getStatus().getHostIPs().getFirst().getIp())
        .isEqualTo(pod.getStatus().getHostIP());
  }

  @Test
  @DisplayName("Pods should patch a pod status")
  void patchesStatus(TestNamespace space) {
    start(space, "main");
    String patch = "{\"status\": {\"message\": \"Patched by a test\", \"reason\": \"Test\"}}";
    space.merge(Pod.class, "main", patch, "status");
    Pod pod = space.of(Pod.class).get("main");
    assertThat(pod.getStatus().getMessage()).isEqualTo("Patched by a test");
    assertThat(pod.getStatus().getReason()).isEqualTo("Test");
  }

  @Test
  @DisplayName("Pods should run through the lifecycle of Pods and PodStatus")
  void isPatchedReplacedAndDeleted(TestNamespace space) {
    start(space, "main");
    String other = "docker.io/" + TestNamespace.IMAGE + ":latest";
    space.kubectl(
        "patch",
        "pod",
        "main",
        "--patch",
        """
        metadata: {labels: {test-pod: patched}}
        spec: {containers: [{name: main, image: %s}]}
        """
            .formatted(other));
    Pod pod =
        space.await(
            Pod.class,
            "main",
            "became ready with another image",
            one ->
                Pods.isReady(one)
                    && one.getStatus().getContainerStatuses().getFirst().getRestartCount() == 1);
    assertThat(pod.getMetadata().getLabels()).containsEntry("test-pod", "patched");
    assertThat(pod.getSpec().getContainers().getFirst().getImage()).isEqualTo(other);

    pod.getStatus().getConditions().stream()
        .filter(condition -> condition.getType().endsWith("Ready"))
        .forEach(condition -> condition.setStatus("False"));
    Pod replaced = space.of(Pod.class).updateStatus(pod);
    assertThat(replaced.getStatus().getConditions())
        .filteredOn(condition -> condition.getType().endsWith("Ready"))
        .extracting(PodCondition::getStatus)
        .containsExactly("False", "False");
    space.of(Pod.class).deleteCollection(DeleteOptions.DEFAULT, RED);
    space.awaitDeleted(Pod.class, "main");
  }

  @Test
  @DisplayName(
      "Pods Extended Pods Set QOS Class should be set on Pods with matching resource requests and"
          + " limits for memory and cpu")
  void hasGuaranteedQosClass(TestNamespace space) {
    String amounts = "{cpu: 100m, memory: 100Mi}";
    space.pod(
        "main",
        "containers: [{name: main, image: kontiki/kubia, resources: {requests: %1$s, limits: %1$s}}]"
            .formatted(amounts));
    assertThat(space.of(Pod.class).get("main").getStatus().getQosClass()).isEqualTo("Guaranteed");
  }

  private static Pod start(TestNamespace space, String name) {
    space.create(Pod.class, POD.formatted(name));
    return space.awaitReady(name);
  }
}
