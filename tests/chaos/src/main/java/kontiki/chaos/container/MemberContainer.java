package kontiki.chaos.container;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.WaitContainerResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.google.common.base.Throwables;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kontiki.chaos.cluster.ChaosEtcdMember;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;

/** A member that runs in a new container each time it starts. */
final class MemberContainer implements ChaosEtcdMember {
  private static final int TERMINATE_SECONDS = 20;

  private final String name;
  private final Supplier<GenericContainer<?>> template;
  private volatile @Nullable GenericContainer<?> container;

  /** The template creates containers without starting them. */
  MemberContainer(String name, Supplier<GenericContainer<?>> template) {
    this.name = name;
    this.template = template;
  }

  /** A Docker API call on an existing container. */
  private interface DockerCall {
    void run(DockerClient docker, String id) throws InterruptedException;
  }

  private void call(String what, DockerCall call) throws IOException {
    GenericContainer<?> current = container;
    if (current == null) {
      return;
    }
    try {
      call.run(current.getDockerClient(), current.getContainerId());
    } catch (DockerException e) {
      throw new IOException("Docker failed to " + what + " " + name + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Returns whether a container exists, even if the member has exited. Does not call Docker. */
  boolean exists() {
    return container != null;
  }

  @Override
  public boolean isRunning() {
    GenericContainer<?> current = container;
    return current != null && current.isRunning();
  }

  @Override
  public void start() throws IOException {
    if (isRunning()) {
      throw new IllegalStateException("the member is already running");
    }
    kill();
    GenericContainer<?> next = template.get();
    try {
      next.start();
    } catch (ContainerLaunchException e) {
      Throwable reason = Throwables.getRootCause(e);
      throw new IOException("cannot start a container for " + name + ": " + reason.getMessage(), e);
    }
    container = next;
  }

  @Override
  public boolean awaitExit(Duration timeout) throws IOException {
    call(
        "wait for",
        (docker, id) -> {
          var exit = docker.waitContainerCmd(id).exec(new WaitContainerResultCallback());
          exit.awaitCompletion(timeout.toMillis(), TimeUnit.MILLISECONDS);
        });
    return !isRunning();
  }

  @Override
  public void kill() {
    GenericContainer<?> current = container;
    container = null;
    if (current != null) {
      current.stop();
    }
  }

  @Override
  public void terminate() throws IOException {
    call(
        "stop",
        (docker, id) -> {
          try {
            docker.stopContainerCmd(id).withTimeout(TERMINATE_SECONDS).exec();
          } catch (NotModifiedException alreadyExited) {
            return;
          }
        });
    kill();
  }

  @Override
  public void pause() throws IOException {
    if (isRunning()) {
      call("pause", (docker, id) -> docker.pauseContainerCmd(id).exec());
    }
  }

  @Override
  public void resume() throws IOException {
    if (isPaused()) {
      call("resume", (docker, id) -> docker.unpauseContainerCmd(id).exec());
    }
  }

  private boolean isPaused() {
    GenericContainer<?> current = container;
    return current != null
        && Boolean.TRUE.equals(current.getCurrentContainerInfo().getState().getPaused());
  }
}
