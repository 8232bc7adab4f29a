package kontiki.node.host;

import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** The phases of {@code join}, {@code reset} and {@code upgrade apply}, each in their order. */
enum Step {
  PREFLIGHT("join", "preflight", "Check token, authority and machine; install what is missing."),
  CERTS("join", "certs", "Get the certificates of a worker, and start nothing."),
  START("join", "kubelet-start", "Start all that belongs to this machine."),
  ENABLE("join", "service", "Enable the service that starts it when the machine boots."),
  LEAVE("reset", "remove-etcd-member", "Take this control plane out of a store that has others."),
  DISABLE("reset", "service", "Disable the service that starts with the machine."),
  CLEAN("reset", "cleanup-node", "End pods and processes; delete network and data."),
  CONTROL_PLANE("apply", "control-plane", "Restart store, API server, controllers and scheduler."),
  KUBELET("apply", "kubelet", "Restart kubelet, proxy and gateway.");

  private final String command;
  private final String word;
  private final String description;

  Step(String command, String word, String description) {
    this.command = command;
    this.word = word;
    this.description = description;
  }

  static List<Step> of(CommandSpec command) {
    return Arrays.stream(values()).filter(step -> step.command.equals(command.name())).toList();
  }

  /** As people write it. */
  String word() {
    return word;
  }

  String description() {
    return description;
  }

  /** Whether its command can do without it. */
  boolean isOptional() {
    return this != CERTS && this != START;
  }
}
