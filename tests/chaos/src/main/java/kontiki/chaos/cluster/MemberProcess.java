package kontiki.chaos.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;
import org.jspecify.annotations.Nullable;

/** A member that runs as a local process. Signals go only to it and its descendants. */
final class MemberProcess implements ChaosEtcdMember {
  private static final int TERMINATE_SECONDS = 20;

  private final List<String> command;
  private final Map<String, String> environment;
  private final Path log;
  private volatile @Nullable Process process;

  /**
   * @param environment variables added to those of this process
   */
  MemberProcess(List<String> command, Map<String, String> environment, Path log) {
    this.command = command;
    this.environment = environment;
    this.log = log;
  }

  @Override
  public boolean isRunning() {
    Process running = process;
    return running != null && running.isAlive();
  }

  /** Returns the member's process and its descendants. */
  Stream<ProcessHandle> handles() {
    Process running = process;
    return running == null
        ? Stream.empty()
        : Stream.concat(Stream.of(running.toHandle()), running.descendants());
  }

  @Override
  public void start() throws IOException {
    if (isRunning()) {
      throw new IllegalStateException("the member is already running");
    }
    var builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    process = builder.start();
  }

  @Override
  public boolean awaitExit(Duration timeout) {
    Process running = process;
    try {
      return running == null || running.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void kill() {
    var handles = handles().toList();
    handles.forEach(ProcessHandle::destroyForcibly);
    handles.forEach(handle -> handle.onExit().join());
  }

  @Override
  public void terminate() {
    var handles = handles().toList();
    handles.forEach(ProcessHandle::destroy);
    try {
      for (var handle : handles) {
        handle.onExit().get(TERMINATE_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      kill();
    }
  }

  @Override
  public void pause() throws IOException {
    signal("STOP");
  }

  @Override
  public void resume() throws IOException {
    signal("CONT");
  }

  private void signal(String name) throws IOException {
    for (var handle : handles().toList()) {
      CommandRunner.tryRun("", List.of("kill", "-" + name, Long.toString(handle.pid())));
    }
  }
}
