package kontiki.node.kubelet.device;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Map;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.deviceplugin.pb.ContainerAllocateResponse;
import kontiki.node.kubelet.csi.KubeletRootDir;
import org.junit.jupiter.api.Test;

class ContainerDevicesTest {
  private final ContainerAllocateResponse.Builder response = ContainerAllocateResponse.newBuilder();

  private ContainerDevices devices() {
    return new ContainerDevices(response.build(), new KubeletRootDir(Path.of("/node")));
  }

  @Test
  void addsEverythingThatTheContainerDoesNotSet() {
    Map<String, String> entries = Map.of("own", "plugin", "new", "plugin");
    response.putAllEnvs(entries).putAllAnnotations(entries).addCdiDevicesBuilder().setName("a/b=c");
    response.addMountsBuilder().setContainerPath("/own").setHostPath("/plugin");
    response
        .addMountsBuilder()
        .setContainerPath("/new")
        .setHostPath("/var/lib/kubelet/lib")
        .setReadOnly(true);
    ContainerConfig.Builder config = ContainerConfig.newBuilder().putAnnotations("own", "kubelet");
    config.addEnvsBuilder().setKey("own");
    config.addMountsBuilder().setContainerPath("/own");
    ContainerConfig actual = devices().addTo(config.build());

    config.putAnnotations("new", "plugin").addCDIDevicesBuilder().setName("a/b=c");
    config.addEnvsBuilder().setKey("new").setValue(ByteString.copyFromUtf8("plugin"));
    config.addMountsBuilder().setContainerPath("/new").setHostPath("/node/lib").setReadonly(true);
    assertThat(actual).isEqualTo(config.build());
  }

  @Test
  void cdiAnnotationNeedsCdi() {
    response.putAnnotations("example.com/a", "b");
    assertThat(devices().needsCdi()).isFalse();
    response.putAnnotations("cdi.k8s.io/gpu", "a/b=c");
    assertThat(devices().needsCdi()).isTrue();
  }
}
