package kontiki.node.kubelet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.kubelet.settings.CgroupSettings;
import kontiki.orchestrator.api.value.IpFamily;
import org.junit.jupiter.api.Test;

class RuntimeStateReaderTest {
  @Test
  void stateDependsOnContainersButNotTheirOrder() {
    FakeRuntime runtime = new FakeRuntime(InstantSource.system());
    runtime.addImage("i");
    PodSandboxConfig pod = PodSandboxConfig.newBuilder().putLabels(CriLabels.POD_UID, "u").build();
    ContainerConfig container =
        ContainerConfig.newBuilder()
            .putLabels(CriLabels.POD_UID, "u")
            .setImage(ImageSpec.newBuilder().setImage("i"))
            .build();
    String sandbox = runtime.runPodSandbox(pod, "");
    runtime.startContainer(runtime.createContainer(sandbox, container, pod));
    String second = runtime.createContainer(sandbox, container, pod);
    RuntimeStateReader reader =
        new RuntimeStateReader(runtime, IpFamily.IPV4, CgroupSettings.Driver.CGROUPFS);

    var before = reader.states();
    assertThat(reader.states()).isEqualTo(before);
    runtime.startContainer(second);
    assertThat(reader.states()).isNotEqualTo(before);
  }
}
