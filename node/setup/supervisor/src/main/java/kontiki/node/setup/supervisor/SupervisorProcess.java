package kontiki.node.setup.supervisor;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.host.systemd.SystemdCgroups;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;

/**
 * Starts a cluster's supervisor as a process that outlives the command. Its JVM starts while the
 * command is still preparing the cluster, but does nothing until {@link #begin}. If this is closed
 * first, the supervisor exits. When systemd manages the cluster, the unit starts the supervisor.
 */
public final class SupervisorProcess implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private interface Action {
    void run() throws IOException;
  }

  private final Action begin;
  private final Action close;

  private SupervisorProcess(Action begin, Action close) {
    this.begin = begin;
    this.close = close;
  }

  /** Replaces the running supervisor with a new one, which adopts its components. */
  public static void replace(ClusterSpec spec) throws IOException {
    Optional<ProcessIdentity> old = ClusterLocator.supervisor(spec);
    try (SupervisorProcess next = start(spec)) {
      old.ifPresent(process -> process.stop(STOP_TIMEOUT));
      next.begin();
    }
  }

  /** Stops the supervisor, if it runs. Its components keep running. */
  public static void stop(ClusterSpec spec) {
    ClusterLocator.supervisor(spec).ifPresent(process -> process.stop(STOP_TIMEOUT));
  }

  /** Starts the supervisor in a new session, with its own log. */
  public static SupervisorProcess start(ClusterSpec spec) throws IOException {
    if (!spec.slot().isNamed() && SystemdServiceControl.isManagedByUnit(spec.layout())) {
      SystemdServiceControl.Handover handover = SystemdServiceControl.handOver();
      return new SupervisorProcess(handover::restart, handover::close);
    }
    ClusterDataDirLayout layout = spec.layout();
    List<String> command = new ArrayList<>(List.of("setsid"));
    command.addAll(
        ComponentLauncher.command(
            JvmRole.SUPERVISOR.options(spec),
            List.of("supervise", "--data-dir", spec.dataDirectory().toString())));
    command.addAll(0, SystemdCgroups.scopePrefix(command));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder
        .environment()
        .putAll(
            ComponentLauncher.environment(spec, ProcessTopology.SUPERVISOR, JvmRole.SUPERVISOR));
    builder.directory(new File("/"));
    restrictLogs(layout.logs());
    builder.redirectErrorStream(true);
    builder.redirectOutput(
        ProcessBuilder.Redirect.appendTo(layout.log(ProcessTopology.SUPERVISOR).toFile()));
    builder.environment().remove(SystemdServiceControl.VARIABLE);
    Process process = builder.start();
    if (SystemdServiceControl.isInsideUnit()) {
      ClusterSpec.writeAtomically(SystemdServiceControl.PID_FILE, process.pid() + "\n");
    }
    OutputStream input = process.getOutputStream();
    return new SupervisorProcess(
        () -> {
          input.write('\n');
          input.flush();
        },
        input::close);
  }

  /** Signals the supervisor to start, once the cluster has been prepared. */
  public void begin() throws IOException {
    begin.run();
  }

  @Override
  public void close() throws IOException {
    close.run();
  }

  /** The logs name users, objects and addresses. A group that the operator has set keeps access. */
  private static void restrictLogs(Path directory) throws IOException {
    Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(directory);
    permissions.removeAll(PosixFilePermissions.fromString("------rwx"));
    Files.setPosixFilePermissions(directory, permissions);
  }
}
