package kontiki.node.cri.fake;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriException.Reason;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerConfig;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerResources;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.cri.pb.ContainerStatus;
import kontiki.node.cri.pb.LinuxContainerResources;

/** An in-memory container. Guarded by the fake runtime's lock. */
final class FakeContainer {
  private static final Pattern EXIT = Pattern.compile("exit (\\d+)$");

  final String sandboxId;
  private final ContainerConfig config;
  private final ContainerStatus.Builder status;

  /**
   * @param status the initial status, with the ID, image and creation time
   */
  FakeContainer(String sandboxId, ContainerConfig config, ContainerStatus.Builder status) {
    this.sandboxId = sandboxId;
    this.config = config;
    this.status = status;
    resize(config.getLinux().getResources());
  }

  boolean matches(ContainerFilter filter) {
    return status.getId().startsWith(filter.getId())
        && (!filter.hasState() || status.getState() == filter.getState().getState())
        && (filter.getPodSandboxId().isEmpty() || sandboxId.equals(filter.getPodSandboxId()))
        && FakeSandbox.matchesLabels(filter.getLabelSelectorMap(), config.getLabelsMap());
  }

  void resize(LinuxContainerResources resources) {
    status.setResources(ContainerResources.newBuilder().setLinux(resources));
  }

  boolean isRunning() {
    return status.getState() == ContainerState.CONTAINER_RUNNING;
  }

  /**
   * @param nanos the start time, in Unix nanoseconds
   */
  void start(long nanos) {
    if (status.getState() != ContainerState.CONTAINER_CREATED) {
      throw new CriException(Reason.FAILED, "container is in " + status.getState() + " state");
    }
    status.setState(ContainerState.CONTAINER_RUNNING).setStartedAt(nanos);
    exitCodeOfCommand().ifPresent(code -> exit(code, nanos));
  }

  /** Returns the command's exit code, or empty if it runs until stopped. */
  private OptionalInt exitCodeOfCommand() {
    List<String> line = new ArrayList<>(config.getCommandList());
    line.addAll(config.getArgsList());
    Matcher exit = EXIT.matcher(String.join(" ", line));
    return exit.find() ? OptionalInt.of(Integer.parseInt(exit.group(1))) : OptionalInt.empty();
  }

  /** Marks the container as exited. Does nothing if it has already exited. */
  void exit(int code, long nanos) {
    if (status.getState() == ContainerState.CONTAINER_EXITED) {
      return;
    }
    status
        .setState(ContainerState.CONTAINER_EXITED)
        .setFinishedAt(nanos)
        .setExitCode(code)
        .setReason(code == 0 ? "Completed" : "Error");
  }

  ContainerStatus status() {
    return status.build();
  }

  Container toListItem() {
    return Container.newBuilder()
        .setId(status.getId())
        .setPodSandboxId(sandboxId)
        .setMetadata(config.getMetadata())
        .setImage(config.getImage())
        .setImageRef(status.getImageRef())
        .setState(status.getState())
        .setCreatedAt(status.getCreatedAt())
        .putAllLabels(config.getLabelsMap())
        .putAllAnnotations(config.getAnnotationsMap())
        .build();
  }
}
