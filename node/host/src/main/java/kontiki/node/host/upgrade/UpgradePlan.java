package kontiki.node.host.upgrade;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Release;
import kontiki.node.host.machine.ClusterProcesses;
import kontiki.node.host.machine.ProcessIdentity;
import kontiki.node.host.supervise.Component;
import kontiki.node.host.supervise.ProcessSpec;
import kontiki.node.host.supervise.Topology;

/**
 * Lists the processes on a host that run a release other than the installed one.
 *
 * @param installed the release to upgrade to
 * @param parts all Kontiki processes, in restart order
 */
public record UpgradePlan(Release installed, List<Part> parts) {
  /** The release shown for a process whose environment does not name one. */
  static final String EARLIER = "an earlier release";

  /**
   * A running process.
   *
   * @param roles the components that it runs; none for the supervisor
   * @param release the release that it runs
   */
  public record Part(String name, List<String> roles, ProcessIdentity process, String release) {
    /** Returns whether the process belongs to the control plane. */
    boolean isOfControlPlane() {
      return !isSupervisor() && !name.contains("/");
    }

    boolean isSupervisor() {
      return name.equals(Topology.SUPERVISOR);
    }
  }

  public UpgradePlan {
    parts = List.copyOf(parts);
  }

  /**
   * Builds a plan from the running processes.
   *
   * @param processes the expected processes; container runtimes have no release and are skipped
   */
  public static UpgradePlan of(ClusterSpec spec, List<ProcessSpec> processes) {
    Map<String, ProcessIdentity> running = new HashMap<>();
    for (ProcessIdentity process : new ClusterProcesses(spec.id()).all()) {
      ClusterProcesses.component(process).ifPresent(name -> running.put(name, process));
    }
    List<Part> parts = new ArrayList<>();
    add(parts, Topology.SUPERVISOR, List.of(), running);
    for (ProcessSpec process : processes) {
      if (process.environment().containsKey(Release.VARIABLE)) {
        List<String> roles = process.components().stream().map(Component::name).toList();
        add(parts, process.name(), roles, running);
      }
    }
    return new UpgradePlan(Release.own(), parts);
  }

  private static void add(
      List<Part> parts, String name, List<String> roles, Map<String, ProcessIdentity> running) {
    ProcessIdentity process = running.get(name);
    if (process != null) {
      parts.add(new Part(name, roles, process, process.variable(Release.VARIABLE).orElse(EARLIER)));
    }
  }

  /**
   * Limits the plan to the control plane, the nodes or both. The supervisor is always included,
   * because it starts all the others.
   */
  public UpgradePlan limitedTo(boolean controlPlane, boolean nodes) {
    return new UpgradePlan(
        installed,
        parts.stream()
            .filter(part -> part.isSupervisor() || (part.isOfControlPlane() ? controlPlane : nodes))
            .toList());
  }

  /** Returns the processes that need a restart. */
  public List<Part> due() {
    return parts.stream().filter(part -> !part.release().equals(installed.toString())).toList();
  }
}
