package kontiki.node.setup.supervisor;

import java.time.Instant;
import java.util.Optional;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The supervisor's status report for one component.
 *
 * @param processName the name of the process that runs the component, and of its log
 * @param since when the component entered its phase, by the supervisor's monotonic clock
 * @param problem why it is unhealthy; empty if it is healthy
 * @param lastExitReason why its process last exited; empty if it never has
 */
public record ComponentReport(
    String name,
    String processName,
    ComponentPhase phase,
    Optional<ProcessIdentity> process,
    Instant since,
    int restarts,
    String problem,
    String lastExitReason) {

  /** Returns the problem, or else the phase: a component has no problem before its first probe. */
  public String problemOrPhase() {
    return problem.isEmpty() ? "it is still " + phase.label() : problem;
  }

  JsonObject toJson() {
    JsonObject json =
        JsonObject.of(
            "name", name,
            "process", processName,
            "phase", phase.label(),
            "since", since.toString(),
            "restarts", restarts,
            "problem", problem,
            "lastEnd", lastExitReason);
    process.ifPresent(
        identity -> json.put("pid", identity.pid()).put("startTicks", identity.startTicks()));
    return json;
  }

  static ComponentReport of(JsonObject json) {
    Long pid = json.integer("pid");
    String name = json.string("name", "");
    return new ComponentReport(
        name,
        json.string("process", name),
        ComponentPhase.of(json.string("phase", "")),
        pid == null
            ? Optional.empty()
            : Optional.of(new ProcessIdentity(pid, json.integer("startTicks", 0))),
        Instant.parse(json.string("since", "")),
        Math.toIntExact(json.integer("restarts", 0)),
        json.string("problem", ""),
        json.string("lastEnd", ""));
  }
}
