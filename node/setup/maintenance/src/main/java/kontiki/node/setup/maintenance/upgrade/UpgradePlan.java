package kontiki.node.setup.maintenance.upgrade;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.base.Release;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ProcessSpec;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.node.setup.supervisor.SupervisedComponent;

/**
 * Lists the processes on a host that run a release other than the installed one.
 *
 * @param installed the release to upgrade to
 * @param runningProcesses all Kontiki processes, in restart order
 */
public record UpgradePlan(Release installed, List<RunningProcess> runningProcesses) {
  /**
   * A running process.
   *
   * @param components the components that it runs; none for the supervisor
   */
  public record RunningProcess(
      String name, List<String> components, ProcessIdentity process, String release) {
    /** Returns whether the process belongs to the control plane. */
    boolean isControlPlane() {
      return !isSupervisor() && !name.contains("/");
    }

    boolean isSupervisor() {
      return name.equals(ProcessTopology.SUPERVISOR);
    }
  }

  /** This release works beside the processes of that one, and of later ones. */
  private static final Release OLDEST_PEER = new Release("1.1.0", "");

  public UpgradePlan {
    runningProcesses = List.copyOf(runningProcesses);
  }

  /**
   * Builds a plan from the running processes.
   *
   * @param processes the expected processes; container runtimes have no release and are skipped
   */
  public static UpgradePlan of(ClusterSpec spec, List<ProcessSpec> processes) {
    Map<String, ProcessIdentity> running = new ClusterProcessFinder(spec.id()).components();
    List<RunningProcess> runningProcesses = new ArrayList<>();
    add(runningProcesses, ProcessTopology.SUPERVISOR, List.of(), running);
    for (ProcessSpec process : processes) {
      if (process.environment().containsKey(Release.VARIABLE)) {
        List<String> components =
            process.components().stream().map(SupervisedComponent::name).toList();
        add(runningProcesses, process.name(), components, running);
      }
    }
    return new UpgradePlan(Release.current(), runningProcesses);
  }

  private static void add(
      List<RunningProcess> runningProcesses,
      String name,
      List<String> components,
      Map<String, ProcessIdentity> running) {
    ProcessIdentity process = running.get(name);
    if (process != null) {
      runningProcesses.add(
          new RunningProcess(name, components, process, ProcessSpec.releaseOf(process)));
    }
  }

  /**
   * Limits the plan to the control plane, the nodes or both. The supervisor is always included,
   * because it starts all the others.
   */
  public UpgradePlan limitedTo(boolean controlPlane, boolean nodes) {
    return new UpgradePlan(
        installed,
        runningProcesses.stream()
            .filter(running ->
                running.isSupervisor() || (running.isControlPlane() ? controlPlane : nodes))
            .toList());
  }

  /**
   * Checks that the processes can be restarted one at a time.
   *
   * @throws IOException if one of them runs a release that is too old for that
   */
  void requireRollingUpgrade() throws IOException {
    for (RunningProcess running : outdated()) {
      // The first release did not record its version.
      if (running.release().equals(ProcessSpec.UNKNOWN_RELEASE)
          || OLDEST_PEER.isNewerThan(running.release().replaceFirst(" .*", ""))) {
        throw new IOException(
            ("nothing was restarted, because %s runs %s, and a running cluster can only be upgraded"
                    + " from %s or later. Upgrade to that release first, or run '%s down"
                    + " --keep-data' on every host and then '%4$s up'")
                .formatted(
                    running.name(), running.release(), OLDEST_PEER.version(), ProgramName.NAME));
      }
    }
  }

  /** Returns the processes that need a restart. */
  public List<RunningProcess> outdated() {
    return runningProcesses.stream()
        .filter(running -> !running.release().equals(installed.toString()))
        .toList();
  }
}
