package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import kontiki.node.cri.CriClient;
import kontiki.node.cri.CriException;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.kubelet.runtime.CriLabels;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/** A node's containerd. CRI cannot pause a container, so that goes through ctr. */
final class ContainerdRuntime implements ContainerRuntime {
  private static final Duration CTR_TIMEOUT = Duration.ofSeconds(30);

  private final Host host;
  private final Path socket;
  private final CriClient client;

  ContainerdRuntime(Host host, Path socket) {
    this.host = host;
    this.socket = socket;
    this.client = CriClient.open(socket);
  }

  /** Returns what opens the runtime of each of a host's nodes. */
  static Function<String, ContainerRuntime> opener(Host host, ClusterDataDirLayout layout) {
    return node -> new ContainerdRuntime(host, layout.runtimeSocket(node));
  }

  @Override
  public Map<String, String> containers(String podUid) throws IOException {
    Map<String, String> ids = new TreeMap<>();
    var filter = ContainerFilter.newBuilder().putLabelSelector(CriLabels.POD_UID, podUid).build();
    try {
      client.listContainers(filter).stream()
          .filter(container -> container.getState() == ContainerState.CONTAINER_RUNNING)
          .forEach(container -> ids.put(container.getMetadata().getName(), container.getId()));
    } catch (CriException failed) {
      throw new IOException(failed.getMessage(), failed);
    }
    return ids;
  }

  @Override
  public int exec(String containerId, List<String> command, long timeoutSeconds)
      throws IOException {
    try {
      return client.execSync(containerId, command, timeoutSeconds).getExitCode();
    } catch (CriException failed) {
      throw new IOException(failed.getMessage(), failed);
    }
  }

  @Override
  public void pause(String containerId) throws IOException {
    change("pause", containerId, "RUNNING");
  }

  @Override
  public void resume(String containerId) throws IOException {
    change("resume", containerId, "PAUS");
  }

  /** ctr also fails for a container that has exited, or is in the wanted state already. */
  private void change(String verb, String id, String wrongState) throws IOException {
    Command.Result result = host.run(ctr(verb, id));
    if (result.exitCode() != 0
        && ctr("ls").runOn(host).matches("(?s).*" + id + " +\\d+ +" + wrongState + ".*")) {
      throw new IOException(
          "cannot %s container %s: %s".formatted(verb, id, ErrorText.oneLine(result.errors())));
    }
  }

  private Command ctr(String... arguments) {
    List<String> words = new ArrayList<>(List.of("ctr", "--namespace", "k8s.io", "--address"));
    words.addAll(List.of(socket.toString(), "tasks"));
    words.addAll(List.of(arguments));
    return Command.of(words).withTimeout(CTR_TIMEOUT);
  }

  @Override
  public void close() {
    client.close();
  }
}
