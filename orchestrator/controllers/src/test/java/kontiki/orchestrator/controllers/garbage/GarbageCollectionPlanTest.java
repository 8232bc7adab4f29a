package kontiki.orchestrator.controllers.garbage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;

class GarbageCollectionPlanTest {
  @Test
  void doesNotListDependentsOfLiveOwner() {
    ResourceRef sets =
        new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)))
            .resource(ReplicaSet.class)
            .ref();
    OwnerReference deployment = new OwnerReferenceBuilder().withUid("deployment").build();
    GarbageCollectionPlan plan =
        GarbageCollectionPlan.decide(
            new OwnerGraph.Item(
                "set", sets, "default", "web", List.of(deployment), List.of(), false),
            () -> {
              throw new AssertionError("unexpected lookup of all pods");
            },
            List.of(
                new GarbageCollectionPlan.ClassifiedOwner(
                    deployment, GarbageCollectionPlan.OwnerState.SOLID)));
    assertThat(plan).isInstanceOf(GarbageCollectionPlan.Keep.class);
  }
}
