package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HugePagesTest {
  @TempDir private Path directory;

  @Test
  void poolsReduceTheAllocatableMemory() throws IOException {
    Files.writeString(
        Files.createDirectory(directory.resolve("hugepages-2048kB")).resolve("nr_hugepages"),
        "50\n");
    assertThat(HugePages.read(directory)).isEqualTo(Map.of("hugepages-2Mi", 100L << 20));
    assertThat(
            KubeletSettings.DEFAULT
                .resources()
                .reserved()
                .allocatable(
                    Amounts.of(JsonObject.of("memory", "1000Mi", "hugepages-2Mi", "100Mi")),
                    KubeletSettings.DEFAULT.resources().pressure()))
        .containsEntry("memory", new Quantity("800Mi"));
  }

  @Test
  void volumesAndContainersGetOnlyWhatIsRequested() throws IOException {
    PodSpec spec =
        KubeletUnderTest.yaml(
            PodSpec.class,
            "containers: [{name: a, resources: {requests: %s, limits: %1$s}}, {name: b}]"
                .formatted("{hugepages-2Mi: 4Mi, hugepages-1Gi: 1Gi}"));
    assertThat(HugePages.mountOptions(spec, "HugePages-2Mi")).isEqualTo("pagesize=2M,size=4194304");
    assertThatThrownBy(() -> HugePages.mountOptions(spec, "HugePages"))
        .hasMessageContaining("multiple huge page sizes");
    assertThatThrownBy(() -> HugePages.mountOptions(spec, "HugePages-2Mi,uid=0"))
        .hasMessageContaining("no resource request");
    assertThat(
            spec.getContainers().stream()
                .flatMap(one -> HugePages.ofContainer(spec, one).stream())
                .map(limit -> limit.getPageSize() + "=" + (limit.getLimit() >> 20)))
        .containsExactly("1GB=1024", "2MB=4", "1GB=0", "2MB=0");
  }
}
