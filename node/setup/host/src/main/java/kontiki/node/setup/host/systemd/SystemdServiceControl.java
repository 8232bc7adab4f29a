package kontiki.node.setup.host.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import kontiki.base.cli.Step;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;

/**
 * Starts and stops {@code kontiki.service} on behalf of a command that holds the host lock.
 *
 * <p>The unit runs {@code kontiki up} and {@code kontiki down}, which would wait for that lock and
 * repeat the command's work. So the command writes a handover file that names its process. While
 * that process is alive, the unit's {@code up} only starts the supervisor and its {@code down} does
 * nothing.
 */
public final class SystemdServiceControl {
  /** Set by the unit for the commands that it runs. */
  public static final String VARIABLE = "KONTIKI_SERVICE";

  /** The unit's {@code PIDFile}: the supervisor is its main process. */
  public static final Path PID_FILE =
      ClusterDataDirLayout.ACTIVE_SPEC.resolveSibling("supervisor.pid");

  private static final String UNIT = "kontiki.service";
  public static final Path HANDOVER = ClusterDataDirLayout.ACTIVE_SPEC.resolveSibling("handover");

  /** Why systemd has stopped the unit's main process. */
  public enum StopReason {
    /** {@code systemctl stop}, or a shutdown. */
    STOP,
    RESTART,
    /** The supervisor or the start failed, and systemd will try again. */
    FAILURE
  }

  /** The handover file, which exists until this is closed. */
  public static final class Handover implements AutoCloseable {
    private Handover() {}

    /** Starts a new supervisor in the unit, replacing any running one. */
    public void restart() throws IOException {
      systemctl("restart");
    }

    @Override
    public void close() throws IOException {
      Files.deleteIfExists(HANDOVER);
    }
  }

  private SystemdServiceControl() {}

  /** Returns whether systemd started this command. */
  public static boolean isInsideUnit() {
    return System.getenv(VARIABLE) != null;
  }

  /** Returns whether a command outside the unit must let the unit start the supervisor. */
  public static boolean isManagedByUnit(ClusterDataDirLayout layout) throws IOException {
    return !isInsideUnit()
        && ProgramName.isInstalled()
        && SystemdUnit.LOCAL.isAvailable()
        && (SystemdUnit.LOCAL.isBoundTo(layout)
            || SystemdUnit.LOCAL.isEnabledFor(layout)
            || isRunning());
  }

  /** Returns the step that makes the unit start this cluster, if it would start another. */
  public static List<Step> bindSteps(ClusterSpec cluster) throws IOException {
    if (cluster.slot().isNamed()
        || cluster.network().isHostNode()
        || isInsideUnit()
        || !ProgramName.isInstalled()
        || !SystemdUnit.LOCAL.isAvailable()
        || !SystemdUnit.LOCAL.startsOtherThan(cluster.layout())) {
      return List.of();
    }
    String effect = "Make %s use %s.".formatted(UNIT, cluster.dataDirectory());
    return List.of(
        new Step("bind-service", effect, () -> SystemdUnit.LOCAL.bind(cluster.layout())));
  }

  /** Returns the step that undoes {@link #bindSteps}, if there is something to undo. */
  public static List<Step> unbindSteps(ClusterSpec cluster) throws IOException {
    if (!SystemdUnit.LOCAL.hasSingleHostDropIn(cluster.layout())) {
      return List.of();
    }
    var standard = new ClusterDataDirLayout(ClusterDataDirLayout.DEFAULT_ROOT);
    String effect = "Delete the drop-in of " + UNIT + ".";
    return List.of(new Step("unbind-service", effect, () -> SystemdUnit.LOCAL.bind(standard)));
  }

  /** Returns whether the unit is running, starting or waiting to be restarted. */
  public static boolean isRunning() throws IOException {
    return SystemdUnit.LOCAL.isAvailable()
        && CommandRunner.tryRun("", List.of("systemctl", "is-active", UNIT))
            .output()
            .strip()
            .matches("active|activating|reloading");
  }

  public static Handover handOver() throws IOException {
    Files.createDirectories(Objects.requireNonNull(HANDOVER.getParent()));
    ClusterSpec.writeAtomically(HANDOVER, identity(ProcessHandle.current().pid()));
    return new Handover();
  }

  /** Returns whether a running command outside the unit requested this start or stop. */
  public static boolean isHandedOver() throws IOException {
    try {
      String owner = Files.readString(HANDOVER);
      return owner.equals(identity(Long.parseLong(owner.split(" ")[0])));
    } catch (NoSuchFileException none) {
      return false;
    }
  }

  private static String identity(long pid) {
    return ProcessIdentity.of(pid)
        .map(process -> process.pid() + " " + process.startTicks())
        .orElse("");
  }

  /**
   * Returns the step that stops the unit, and with it only the supervisor, so that systemd restarts
   * nothing.
   */
  public static Step stopStep() {
    return new Step(
        "stop-service",
        "Stop " + UNIT + ", if it runs.",
        () -> {
          if (!isInsideUnit() && isRunning()) {
            try (Handover _ = handOver()) {
              systemctl("stop");
            }
          }
        });
  }

  /**
   * Returns the stop reason for {@code ExecStopPost}, which runs in all three cases. The queued job
   * distinguishes them.
   */
  public static StopReason stopReason() throws IOException {
    return stopReason(CommandRunner.run("systemctl", "list-jobs", "--no-legend", "--full", UNIT));
  }

  static StopReason stopReason(String jobs) {
    for (String line : jobs.lines().toList()) {
      List<String> words = List.of(line.strip().split("\\s+"));
      if (words.contains(UNIT) && words.contains("stop")) {
        return StopReason.STOP;
      } else if (words.contains(UNIT) && words.contains("restart")) {
        return StopReason.RESTART;
      }
    }
    return StopReason.FAILURE;
  }

  private static void systemctl(String verb) throws IOException {
    CommandRunner.Result result = CommandRunner.tryRun("", List.of("systemctl", verb, UNIT));
    if (!result.isSuccess()) {
      throw new IOException(
          "'systemctl %s kontiki' failed (%s): 'journalctl -u kontiki' shows why"
              .formatted(verb, result.errors().strip().lines().findFirst().orElse("")));
    }
  }
}
