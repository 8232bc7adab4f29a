package kontiki.node.host.supervise;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.service.ServiceControl;

/**
 * The supervisor of a cluster, a process that outlives the command. Its JVM starts while the
 * command still prepares the cluster, and it does nothing before {@link #begin}; closed without
 * that, it exits. Where the systemd unit is in charge of the cluster, the unit starts it.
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

  /** Starts a supervisor in place of the running one, whose components it adopts. */
  public static void replace(ClusterSpec spec) throws IOException {
    Optional<ProcessIdentity> old = new ClusterProcesses(spec.id()).component(Topology.SUPERVISOR);
    try (SupervisorProcess next = start(spec)) {
      old.ifPresent(process -> process.stop(STOP_TIMEOUT));
      next.begin();
    }
  }

  /** Starts it, in a session of its own, with its own log. */
  public static SupervisorProcess start(ClusterSpec spec) throws IOException {
    if (ServiceControl.isInCharge(spec.layout())) {
      ServiceControl.Handover handover = ServiceControl.handOver();
      return new SupervisorProcess(handover::restart, handover::close);
    }
    Layout layout = spec.layout();
    List<String> command = new ArrayList<>(List.of("setsid"));
    command.addAll(
        Launcher.command(
            JvmOptions.SUPERVISE,
            layout,
            List.of("supervise", "--data-dir", spec.dataDirectory().toString())));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder
        .environment()
        .putAll(Launcher.environment(spec, Topology.SUPERVISOR, JvmOptions.SUPERVISE));
    builder.directory(new File("/"));
    builder.redirectErrorStream(true);
    builder.redirectOutput(
        ProcessBuilder.Redirect.appendTo(layout.log(Topology.SUPERVISOR).toFile()));
    builder.environment().remove(ServiceControl.VARIABLE);
    Process process = builder.start();
    if (ServiceControl.isInside()) {
      ClusterSpec.writeWhole(ServiceControl.PID_FILE, process.pid() + "\n");
    }
    OutputStream input = process.getOutputStream();
    return new SupervisorProcess(
        () -> {
          input.write('\n');
          input.flush();
        },
        input::close);
  }

  /** Everything that it needs is there. */
  public void begin() throws IOException {
    begin.run();
  }

  @Override
  public void close() throws IOException {
    close.run();
  }
}
