package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for a pod's generation and observedGeneration. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class PodGenerationTest {
  @Test
  @DisplayName(
      "Pods Extended (pod generation) Pod Generation pod generation should start at 1 and increment"
          + " per update")
  void incrementsOnSpecChange(TestNamespace space) {
    assertThat(start(space)).isEqualTo(1);
    space.merge(Pod.class, "main", "{\"metadata\": {\"labels\": {\"color\": \"blue\"}}}");
    awaitObserved(space, 1);
    space.merge(Pod.class, "main", "{\"spec\": {\"activeDeadlineSeconds\": 4999}}");
    awaitObserved(space, 2);
    space.kubectl("set", "image", "pod/main", "main=docker.io/" + TestNamespace.IMAGE + ":latest");
    awaitObserved(space, 3);
    String toleration =
        "[{\"op\": \"add\", \"path\": \"/spec/tolerations/-\", \"value\": {\"operator\":"
            + " \"Exists\"}}]";
    space.kubectl("patch", "pod", "main", "--type", "json", "--patch", toleration);
    awaitObserved(space, 4);
    space.merge(Pod.class, "main", "{\"spec\": {\"activeDeadlineSeconds\": 4999}}");
    awaitObserved(space, 4);
  }

  @Test
  @DisplayName(
      "Pods Extended (pod generation) Pod Generation custom-set generation on new pods and graceful"
          + " delete")
  void startsAtOneAndIncrementsOnDeletion(TestNamespace space) {
    assertThat(start(space)).isEqualTo(1);
    space.merge(Pod.class, "main", "{\"metadata\": {\"finalizers\": [\"test.io/wait\"]}}");
    space.of(Pod.class).delete("main", DeleteOptions.DEFAULT);
    assertThat(space.of(Pod.class).get("main").getMetadata().getGeneration()).isEqualTo(2);
    space.merge(Pod.class, "main", "{\"metadata\": {\"finalizers\": null}}");
    space.awaitDeleted(Pod.class, "main");
  }

  @Test
  @Tag("long")
  @DisplayName(
      "Pods Extended (pod generation) Pod Generation issue 500 podspec updates and verify"
          + " generation and observedGeneration eventually converge")
  void observedGenerationConverges(TestNamespace space) {
    assertThat(start(space)).isEqualTo(1);
    for (int change = 1; change < 500; change++) {
      space.merge(
          Pod.class,
          "main",
          "{\"spec\": {\"activeDeadlineSeconds\": %d}}".formatted(5000 - change));
    }
    awaitObserved(space, 500);
  }

  /** Creates a pod with a custom generation, and returns the generation that it actually gets. */
  private static long start(TestNamespace space) {
    space.create(
        Pod.class,
        """
        metadata: {name: main, generation: 100}
        spec:
          activeDeadlineSeconds: 5000
          terminationGracePeriodSeconds: 1
          containers: [{name: main, image: kontiki/kubia}]
        """);
    return space.awaitReady("main").getMetadata().getGeneration();
  }

  private static void awaitObserved(TestNamespace space, long generation) {
    assertThat(space.of(Pod.class).get("main").getMetadata().getGeneration()).isEqualTo(generation);
    space.await(
        Pod.class,
        "main",
        "was observed at generation " + generation,
        pod -> pod.getStatus().getObservedGeneration() == generation);
  }
}
