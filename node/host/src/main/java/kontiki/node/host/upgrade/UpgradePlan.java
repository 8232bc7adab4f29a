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
 * Which processes of a machine run another release than the installed one.
 *
 * @param installed the release that they are to run
 * @param parts all that are of a release, in the order in which they restart
 */
public record UpgradePlan(Release installed, List<Part> parts) {
  /** Of a process that was started before releases were told apart. */
  static final String EARLIER = "an earlier release";

  /**
   * A process.
   *
   * @param roles that live in it; none for the supervisor
   * @param release of which it is
   */
  public record Part(String name, List<String> roles, ProcessIdentity process, String release) {
    /** Whether it belongs to the control plane. */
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
   * Looks at what runs.
   *
   * @param processes that belong there; a container engine is of no release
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

  /** Of some parts alone. The supervisor stays in it, because it starts all others. */
  public UpgradePlan limitedTo(boolean controlPlane, boolean nodes) {
    return new UpgradePlan(
        installed,
        parts.stream()
            .filter(part -> part.isSupervisor() || (part.isOfControlPlane() ? controlPlane : nodes))
            .toList());
  }

  /** Those that are to restart. */
  public List<Part> due() {
    return parts.stream().filter(part -> !part.release().equals(installed.toString())).toList();
  }
}
