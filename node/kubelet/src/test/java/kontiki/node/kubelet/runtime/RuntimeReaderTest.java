package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.orchestrator.api.value.IpFamily;
import org.junit.jupiter.api.Test;

class RuntimeReaderTest {
  @Test
  void aPodsStateChangesWithItsContainersAndNotWithTheirOrder() {
    FakeRuntime engine = new FakeRuntime(InstantSource.system());
    engine.addImage("i");
    PodSandboxConfig pod = PodSandboxConfig.newBuilder().putLabels(Labels.POD_UID, "u").build();
    ContainerConfig container =
        ContainerConfig.newBuilder()
            .putLabels(Labels.POD_UID, "u")
            .setImage(ImageSpec.newBuilder().setImage("i"))
            .build();
    String sandbox = engine.runPodSandbox(pod, "");
    engine.startContainer(engine.createContainer(sandbox, container, pod));
    String second = engine.createContainer(sandbox, container, pod);
    RuntimeReader reader = new RuntimeReader(engine, IpFamily.IPV4);

    var before = reader.states();
    assertThat(reader.states()).isEqualTo(before);
    engine.startContainer(second);
    assertThat(reader.states()).isNotEqualTo(before);
  }
}
