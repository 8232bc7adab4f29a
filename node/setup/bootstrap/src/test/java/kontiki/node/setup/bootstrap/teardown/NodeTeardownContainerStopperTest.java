package kontiki.node.setup.bootstrap.teardown;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.cri.pb.NamespaceMode;
import kontiki.node.cri.pb.PodSandboxConfig;
import kontiki.node.kubelet.runtime.CriLabels;
import org.junit.jupiter.api.Test;

class NodeTeardownContainerStopperTest {
  @Test
  void runsHttpGetHookBeforeStoppingContainer() throws IOException {
    FakeRuntime runtime = new FakeRuntime(InstantSource.system());
    HttpServer pod = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    String id =
        start(
            runtime,
            "{\"httpGet\":{\"path\":\"/drain\",\"port\":" + pod.getAddress().getPort() + "}}");
    List<ContainerState> seen = new CopyOnWriteArrayList<>();
    pod.createContext(
        "/drain",
        exchange -> {
          seen.add(runtime.containerStatus(id).getState());
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    pod.start();
    try {
      new NodeTeardownContainerStopper(runtime, 30).run(_ -> {});
    } finally {
      pod.stop(0);
    }
    assertThat(seen).containsExactly(ContainerState.CONTAINER_RUNNING);
    assertThat(runtime.containerStatus(id).getState()).isEqualTo(ContainerState.CONTAINER_EXITED);
  }

  /** Starts a container in the host's network, so that its hook goes to loopback. */
  private static String start(FakeRuntime runtime, String hook) {
    PodSandboxConfig.Builder sandbox = PodSandboxConfig.newBuilder();
    sandbox
        .getLinuxBuilder()
        .getSecurityContextBuilder()
        .getNamespaceOptionsBuilder()
        .setNetwork(NamespaceMode.NODE);
    runtime.addImage("image");
    ContainerConfig container =
        ContainerConfig.newBuilder()
            .setImage(ImageSpec.newBuilder().setImage("image"))
            .putAnnotations(CriLabels.PRE_STOP, hook)
            .build();
    String id =
        runtime.createContainer(
            runtime.runPodSandbox(sandbox.build(), ""), container, sandbox.build());
    runtime.startContainer(id);
    return id;
  }
}
