package kontiki.conformance;

import static kontiki.conformance.WorkloadFixtures.IDLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for the order in which a StatefulSet creates, updates and deletes pods. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class StatefulSetsTest {
  private static final String REVISION = "controller-revision-hash";

  @Test
  @Tag("long")
  @DisplayName(
      "StatefulSet Basic StatefulSet functionality Scaling should happen in predictable order and"
          + " halt if any stateful pod is unhealthy")
  void scalesInOrderAndHaltsOnUnhealthyPod(TestNamespace space) {
    createWithHealth(space, "replicas: 1");
    WorkloadFixtures.awaitReady(space, "web", 1);
    makeUnready(space, "web-0");
    scaleAndSettle(space, 3, 1);
    recover(space, "web-0");
    await(
        space,
        "started in order",
        pods -> {
          for (int i = 1; i < pods.size(); i++) {
            assertThat(WorkloadFixtures.name(pods.get(i))).isEqualTo("web-" + i);
            assertThat(Pods.isReady(pods.get(i - 1)))
                .as("web-%d is ready before web-%d is created", i - 1, i)
                .isTrue();
          }
          return pods.size() == 3 && pods.stream().allMatch(Pods::isReady);
        });
    List.of("web-0", "web-1", "web-2").forEach(pod -> makeUnready(space, pod));
    scaleAndSettle(space, 0, 3);
    recover(space, "web-0");
    recover(space, "web-1");
    List<Set<String>> states = new ArrayList<>();
    await(
        space,
        "stopped in order",
        pods -> {
          Set<String> left = new TreeSet<>(pods.stream().map(WorkloadFixtures::name).toList());
          if (states.isEmpty() || !states.getLast().equals(left)) {
            states.add(left);
          }
          return left.isEmpty();
        });
    assertThat(states)
        .containsExactly(
            Set.of("web-0", "web-1", "web-2"), Set.of("web-0", "web-1"), Set.of("web-0"), Set.of());
  }

  @Test
  @DisplayName(
      "StatefulSet Basic StatefulSet functionality Burst scaling should run to completion even with"
          + " unhealthy pods")
  void parallelScalingIgnoresUnhealthyPod(TestNamespace space) {
    createWithHealth(space, "podManagementPolicy: Parallel, replicas: 1");
    WorkloadFixtures.awaitReady(space, "web", 1);
    makeUnready(space, "web-0");
    scale(space, 3);
    await(
        space,
        "were three, the first of them ill",
        pods -> pods.stream().map(Pods::isReady).toList().equals(List.of(false, true, true)));
    makeUnready(space, "web-1");
    scale(space, 0);
    WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
  }

  @Test
  @Tag("long")
  @DisplayName(
      "StatefulSet Basic StatefulSet functionality should perform rolling updates and roll backs of"
          + " template modifications")
  void rollsUpdatesInReverseOrder(TestNamespace space) {
    create(space, "replicas: 3");
    WorkloadFixtures.awaitReady(space, "web", 3);
    StatefulSet before = awaitOneRevision(space, 3);
    assertRollingUpdate(space, IDLE);
    StatefulSet after = awaitOneRevision(space, 3);
    assertThat(after.getStatus().getUpdateRevision())
        .isNotEqualTo(before.getStatus().getUpdateRevision());
    assertRollingUpdate(space, TestNamespace.IMAGE);
    assertThat(awaitOneRevision(space, 3).getStatus().getUpdateRevision())
        .isEqualTo(before.getStatus().getUpdateRevision());
  }

  @Test
  @Tag("long")
  @DisplayName(
      "StatefulSet Basic StatefulSet functionality should perform canary updates and phased rolling"
          + " updates of template modifications")
  void partitionLimitsUpdate(TestNamespace space) {
    create(space, "replicas: 3, updateStrategy: {rollingUpdate: {partition: 3}}");
    WorkloadFixtures.awaitReady(space, "web", 3);
    StatefulSet old = awaitOneRevision(space, 3);
    setImage(space, IDLE);
    StatefulSet held =
        space.await(
            StatefulSet.class,
            "web",
            "knew the new template",
            set ->
                !set.getStatus().getUpdateRevision().equals(set.getStatus().getCurrentRevision()));
    assertThat(held.getStatus().getCurrentRevision())
        .isEqualTo(old.getStatus().getCurrentRevision());
    assertThat(imagesOf(WorkloadFixtures.awaitReady(space, "web", 3)))
        .containsExactly(TestNamespace.IMAGE, TestNamespace.IMAGE, TestNamespace.IMAGE);

    setPartition(space, 2);
    awaitImages(space, TestNamespace.IMAGE, TestNamespace.IMAGE, IDLE);
    for (String pod : List.of("web-0", "web-2")) {
      String uid = WorkloadFixtures.uid(space.of(Pod.class).get(pod));
      space.of(Pod.class).delete(pod, DeleteOptions.DEFAULT);
      awaitReplacement(space, pod, uid);
    }
    awaitImages(space, TestNamespace.IMAGE, TestNamespace.IMAGE, IDLE);

    setPartition(space, 1);
    awaitImages(space, TestNamespace.IMAGE, IDLE, IDLE);
    setPartition(space, 0);
    awaitImages(space, IDLE, IDLE, IDLE);
    assertThat(awaitOneRevision(space, 3).getStatus().getCurrentRevision())
        .isEqualTo(held.getStatus().getUpdateRevision());
  }

  @Test
  @DisplayName("StatefulSet Basic StatefulSet functionality Should recreate evicted statefulset")
  void recreatesPodRejectedByNode(TestNamespace space) {
    Pod first =
        space.create(
            Pod.class,
            """
            metadata: {name: first}
            spec:
              terminationGracePeriodSeconds: 1
              containers: [{name: main, image: '%s', ports: [{containerPort: 80, hostPort: 21017}]}]
            """
                .formatted(IDLE));
    String node = Pods.nodeName(space.awaitReady(WorkloadFixtures.name(first)));
    space.create(
        StatefulSet.class,
        """
        metadata: {name: web}
        spec:
          serviceName: web
          replicas: 1
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              nodeName: %s
              terminationGracePeriodSeconds: 1
              containers:
              - {name: main, image: '%s', ports: [{containerPort: 80, hostPort: 21017}]}
        """
            .formatted(node, IDLE));
    Set<String> seen = new TreeSet<>();
    await(
        space,
        "had a successor",
        pods -> {
          pods.forEach(pod -> seen.add(WorkloadFixtures.uid(pod)));
          return seen.size() > 1;
        });
    space.of(Pod.class).delete("first", DeleteOptions.DEFAULT);
    space.awaitDeleted(Pod.class, "first");
    assertThat(Pods.nodeName(space.awaitReady("web-0"))).isEqualTo(node);
  }

  @Test
  @DisplayName(
      "StatefulSet Basic StatefulSet functionality should list, patch and delete a collection of"
          + " StatefulSets")
  void deletesCollection(TestNamespace space) {
    create(space, "replicas: 1");
    WorkloadFixtures.awaitReady(space, "web", 1);
    StatefulSet patched =
        WorkloadFixtures.patch(
            space,
            StatefulSet.class,
            "web",
            """
            {"metadata": {"labels": {"test": "patched"}}, "spec": {"replicas": 2, "template":
              {"spec": {"containers": [{"name": "main", "image": "%s"}]}}}}
            """
                .formatted(IDLE));
    assertThat(patched.getMetadata().getLabels()).containsEntry("test", "patched");
    awaitImages(space, IDLE, IDLE);
    assertThat(WorkloadFixtures.all(space, StatefulSet.class, "test=patched"))
        .map(WorkloadFixtures::name)
        .containsExactly("web");
    space
        .of(StatefulSet.class)
        .deleteCollection(DeleteOptions.DEFAULT, ListOptions.labels("test=patched"));
    WorkloadFixtures.awaitNone(space, StatefulSet.class, "test=patched");
    WorkloadFixtures.awaitNone(space, Pod.class, "app=web");
  }

  private static void create(TestNamespace space, String more) {
    space.create(
        StatefulSet.class,
        "metadata: {name: web}\n"
            + WorkloadFixtures.spec("web", TestNamespace.IMAGE, "serviceName: web, " + more));
  }

  /** Creates a StatefulSet whose pods are ready while a certain file exists. */
  private static void createWithHealth(TestNamespace space, String more) {
    space.create(
        StatefulSet.class,
        """
        metadata: {name: web}
        spec: {%s, serviceName: web, selector: {matchLabels: {app: web}}, template: {
          metadata: {labels: {app: web}}, spec: {
            terminationGracePeriodSeconds: 1,
            containers: [{name: main, image: %s,
              command: [sh, -c, 'touch /tmp/well; exec sleep 3600'],
              readinessProbe: {exec: {command: [test, -f, /tmp/well]}, periodSeconds: 1,
                timeoutSeconds: 10, failureThreshold: 1}}]}}}
        """
            .formatted(more, TestNamespace.IMAGE));
  }

  private static void makeUnready(TestNamespace space, String pod) {
    space.kubectl("exec", pod, "--", "rm", "/tmp/well");
    space.await(Pod.class, pod, "fell ill", one -> !Pods.isReady(one));
  }

  private static void recover(TestNamespace space, String pod) {
    space.kubectl("exec", pod, "--", "touch", "/tmp/well");
  }

  private static void scale(TestNamespace space, int replicas) {
    patch(space, "{\"spec\":{\"replicas\":%d}}".formatted(replicas));
  }

  /**
   * Scales a StatefulSet that has an unready pod, and checks that the controller makes no progress.
   */
  private static void scaleAndSettle(TestNamespace space, int wanted, int left) {
    scale(space, wanted);
    StatefulSet settled =
        space.await(
            StatefulSet.class,
            "web",
            "was seen by its controller",
            set ->
                set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration()));
    assertThat(settled.getStatus().getReplicas()).isEqualTo(left);
    assertThat(WorkloadFixtures.all(space, Pod.class, "app=web"))
        .hasSize(left)
        .allMatch(Pods::isActive);
  }

  private static void patch(TestNamespace space, String json) {
    assertThat(WorkloadFixtures.patch(space, StatefulSet.class, "web", json)).isNotNull();
  }

  private static void setImage(TestNamespace space, String image) {
    String containers = WorkloadFixtures.containers(image, "IfNotPresent");
    patch(space, "{\"spec\":{\"template\":{\"spec\":{%s}}}}".formatted(containers));
  }

  private static void setPartition(TestNamespace space, int partition) {
    patch(
        space,
        "{\"spec\":{\"updateStrategy\":{\"rollingUpdate\":{\"partition\":%d}}}}"
            .formatted(partition));
  }

  /** Changes the image, and checks that pods are replaced in reverse ordinal order. */
  private static void assertRollingUpdate(TestNamespace space, String image) {
    setImage(space, image);
    await(
        space,
        "were all of the image " + image,
        pods -> {
          List<Boolean> fresh =
              pods.stream().map(pod -> WorkloadFixtures.image(pod).equals(image)).toList();
          assertThat(fresh).as("new ones, from the first to the last").isSorted();
          return pods.size() == 3
              && !fresh.contains(false)
              && pods.stream().allMatch(pod -> Pods.isReady(pod) && Pods.isActive(pod));
        });
  }

  private static StatefulSet awaitOneRevision(TestNamespace space, int replicas) {
    StatefulSet settled =
        space.await(
            StatefulSet.class,
            "web",
            "had pods of one revision",
            set ->
                set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration())
                    && Objects.equals(set.getStatus().getCurrentReplicas(), replicas)
                    && set.getStatus()
                        .getUpdateRevision()
                        .equals(set.getStatus().getCurrentRevision()));
    assertThat(WorkloadFixtures.all(space, Pod.class, "app=web"))
        .allMatch(pod -> Owners.isControlledBy(pod, settled))
        .map(pod -> pod.getMetadata().getLabels().get(REVISION))
        .containsOnly(settled.getStatus().getCurrentRevision());
    return settled;
  }

  private static void awaitImages(TestNamespace space, String... images) {
    await(
        space,
        "had the images " + List.of(images),
        pods ->
            imagesOf(pods).equals(List.of(images))
                && pods.stream().allMatch(pod -> Pods.isReady(pod) && Pods.isActive(pod)));
  }

  private static void awaitReplacement(TestNamespace space, String pod, String uid) {
    space.await(
        Pod.class,
        pod,
        "had a successor",
        one -> !WorkloadFixtures.uid(one).equals(uid) && Pods.isReady(one));
  }

  private static List<String> imagesOf(List<Pod> pods) {
    return pods.stream().map(WorkloadFixtures::image).toList();
  }

  private static void await(TestNamespace space, String what, Predicate<List<Pod>> wanted) {
    WorkloadFixtures.awaitAll(space, Pod.class, "app=web", what, wanted);
  }
}
