package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for PodDisruptionBudgets. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class DisruptionBudgetTest {
  @Test
  @DisplayName("DisruptionController should create a PodDisruptionBudget")
  void createsUpdatesAndDeletesBudget(TestNamespace space) {
    create(space, "minAvailable: 1%");
    awaitStatus(space, "was observed", status -> status.getObservedGeneration() == 1);
    PodDisruptionBudget budget = space.of(PodDisruptionBudget.class).get("budget");
    budget.getSpec().setMinAvailable(new IntOrString("2%"));
    assertThat(space.of(PodDisruptionBudget.class).update(budget)).isNotNull();
    awaitStatus(space, "was observed again", status -> status.getObservedGeneration() == 2);
    PodDisruptionBudget patched =
        WorkloadFixtures.patch(
            space, PodDisruptionBudget.class, "budget", "{\"spec\":{\"minAvailable\":\"3%\"}}");
    assertThat(patched.getSpec().getMinAvailable()).isEqualTo(new IntOrString("3%"));
    awaitStatus(space, "was observed once more", status -> status.getObservedGeneration() == 3);
    space.of(PodDisruptionBudget.class).delete("budget", DeleteOptions.DEFAULT);
    space.awaitDeleted(PodDisruptionBudget.class, "budget");
  }

  @Test
  @DisplayName("DisruptionController should observe PodDisruptionBudget status updated")
  void statusCountsPods(TestNamespace space) {
    create(space, "minAvailable: 1");
    createPods(space);
    awaitStatus(
        space,
        "allowed two of three disruptions",
        status ->
            status.getDisruptionsAllowed() == 2
                && status.getCurrentHealthy() == 3
                && status.getDesiredHealthy() == 1
                && status.getExpectedPods() == 3);
  }

  @Test
  @DisplayName("DisruptionController should update/patch PodDisruptionBudget status")
  void updatesAndPatchesStatus(TestNamespace space) {
    create(space, "minAvailable: 1");
    createPods(space);
    awaitStatus(space, "allowed two disruptions", status -> status.getDisruptionsAllowed() == 2);
    PodDisruptionBudget budget = space.of(PodDisruptionBudget.class).get("budget");
    budget.getStatus().getDisruptedPods().put("gone", "2026-01-01T00:00:00Z");
    assertThat(space.of(PodDisruptionBudget.class).updateStatus(budget).getStatus())
        .satisfies(status -> assertThat(status.getDisruptedPods()).containsKey("gone"));
    PodDisruptionBudget patched =
        WorkloadFixtures.patch(
            space,
            PodDisruptionBudget.class,
            "budget",
            "{\"status\":{\"disruptedPods\":{\"gone\":null}}}",
            "status");
    assertThat(patched.getStatus().getDisruptedPods()).doesNotContainKey("gone");
  }

  @Test
  @DisplayName("DisruptionController should block an eviction until the PDB is updated to allow it")
  void budgetBlocksEviction(TestNamespace space) {
    create(space, "minAvailable: 3");
    createPods(space);
    List<Pod> pods = WorkloadFixtures.awaitReady(space, "web", 3);
    String first = WorkloadFixtures.name(pods.getFirst());
    awaitStatus(space, "counted three pods", status -> status.getCurrentHealthy() == 3);
    assertThatThrownBy(() -> evict(space, first))
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.code()).isEqualTo(429));
    space.merge(PodDisruptionBudget.class, "budget", "{\"spec\":{\"minAvailable\":2}}");
    awaitStatus(space, "allowed one disruption", status -> status.getDisruptionsAllowed() == 1);
    evict(space, first);
    space.awaitDeleted(Pod.class, first);
  }

  private static void evict(TestNamespace space, String pod) {
    Map<String, Object> eviction =
        Map.of("apiVersion", "policy/v1", "kind", "Eviction", "metadata", Map.of("name", pod));
    space.of(Pod.class).subresource("POST", pod, "eviction", eviction);
  }

  private static void create(TestNamespace space, String spec) {
    space.create(
        PodDisruptionBudget.class,
        "metadata: {name: budget}\nspec: {selector: {matchLabels: {app: web}}, %s}\n"
            .formatted(spec));
  }

  private static void createPods(TestNamespace space) {
    space.create(
        ReplicaSet.class,
        "metadata: {name: web}\n"
            + WorkloadFixtures.spec("web", WorkloadFixtures.IDLE, "replicas: 3"));
  }

  private static void awaitStatus(
      TestNamespace space, String what, Predicate<PodDisruptionBudgetStatus> wanted) {
    space.await(
        PodDisruptionBudget.class,
        "budget",
        what,
        one ->
            one.getStatus() != null
                && one.getStatus().getObservedGeneration() != null
                && wanted.test(one.getStatus()));
  }
}
