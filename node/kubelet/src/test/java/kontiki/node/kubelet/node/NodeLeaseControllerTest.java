package kontiki.node.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeLeaseControllerTest {
  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi api = new MemoryApi(clock, new Random(1));
  private final ApiClient client = new ApiClient(api);
  private final Resource<Lease> leases =
      client.resource(Lease.class).inNamespace("kube-node-lease");
  private final Node node =
      new NodeBuilder().withNewMetadata().withName("n1").withUid("uid").endMetadata().build();
  private final NodeLeaseController controller =
      new NodeLeaseController("n1", Duration.ofSeconds(40), client, () -> Optional.of(node), clock);

  @BeforeEach
  void createLease() {
    assertRenews();
  }

  private void assertRenews() {
    clock.advance(Duration.ofSeconds(10));
    assertThat(controller.sync()).isEqualTo(Duration.ofSeconds(10));
    assertThat(leases.get("n1").getSpec().getRenewTime().toInstant()).isEqualTo(clock.instant());
  }

  @Test
  void renewsWithOneRequest() {
    List<String> methods = new ArrayList<>();
    api.faults((method, _) -> {
      methods.add(method);
      return MemoryApi.Fault.NONE;
    });
    controller.sync();
    assertThat(methods).containsExactly("PUT");
  }

  @Test
  void keepsAnotherClientsChange() {
    Lease changed = leases.get("n1");
    changed.getMetadata().setLabels(Map.of("team", "a"));
    leases.update(changed);
    assertRenews();
    assertThat(leases.get("n1").getMetadata().getLabels()).containsEntry("team", "a");
  }

  @Test
  void recreatesDeletedLease() {
    leases.delete("n1", DeleteOptions.DEFAULT);
    assertRenews();
  }

  @Test
  void recoversFromLostResponse() {
    api.faults((_, _) -> MemoryApi.Fault.LOST_ANSWER);
    clock.advance(Duration.ofSeconds(10));
    assertThat(controller.sync()).isLessThan(Duration.ofSeconds(10));
    api.faults(MemoryApi.Faults.NONE);
    assertRenews();
  }

  @Test
  void appliesNewDurationToExistingLease() {
    var restarted =
        new NodeLeaseController(
            "n1", Duration.ofSeconds(8), client, () -> Optional.of(node), clock);
    assertThat(restarted.sync()).hasSeconds(2);
    assertThat(leases.get("n1").getSpec().getLeaseDurationSeconds()).isEqualTo(8);
  }
}
