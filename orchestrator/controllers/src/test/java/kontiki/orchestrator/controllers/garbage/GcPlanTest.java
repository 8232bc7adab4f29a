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

class GcPlanTest {
  @Test
  void anOwnerThatStaysCostsNothingForEachOfItsDependents() {
    ResourceRef sets =
        new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)))
            .resource(ReplicaSet.class)
            .ref();
    OwnerReference deployment = new OwnerReferenceBuilder().withUid("deployment").build();
    GcPlan plan =
        GcPlan.decide(
            new OwnerGraph.Item(
                "set", sets, "default", "web", List.of(deployment), List.of(), false),
            () -> {
              throw new AssertionError("all its pods were asked for");
            },
            List.of(new GcPlan.Known(deployment, GcPlan.Owner.SOLID)));
    assertThat(plan).isInstanceOf(GcPlan.Keep.class);
  }
}
