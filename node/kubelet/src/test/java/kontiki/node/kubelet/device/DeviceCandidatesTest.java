package kontiki.node.kubelet.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.deviceplugin.pb.Allocation;
import kontiki.node.kubelet.plan.PodSpecContainers;
import org.junit.jupiter.api.Test;

class DeviceCandidatesTest {
  @Test
  void reusesDevicesOfInitContainersButNotOfSidecars() {
    PodSpec spec =
        new PodSpecBuilder()
            .addToInitContainers(
                container("init").build(),
                container("sidecar").withRestartPolicy("Always").build(),
                container("late").build())
            .addToContainers(container("one").build(), container("two").build())
            .build();
    List<Allocation> allocations = new ArrayList<>();
    for (Container container : PodSpecContainers.all(spec)) {
      String name = container.getName();
      List<String> ids =
          DeviceCandidates.of(spec, name, allocations, List.of("a", "b", "c", "d"))
              .select(1, name.equals("init") ? List.of("c") : List.of("c", "d"));
      allocations.add(Allocation.newBuilder().setContainer(name).addAllIds(ids).build());
    }
    assertThat(allocations)
        .map(one -> one.getContainer() + one.getIdsList())
        .containsExactly("init[c]", "sidecar[c]", "late[d]", "one[d]", "two[a]");
    assertThat(
            DeviceCandidates.of(spec, "one", allocations.subList(0, 1), List.of("a", "c"))
                .select(1, List.of("a")))
        .containsExactly("c");
  }

  private static ContainerBuilder container(String name) {
    return new ContainerBuilder().withName(name);
  }
}
