package kontiki.node.setup.cli.phase;

import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** The phases of {@code join}, {@code reset} and {@code upgrade apply}, in execution order. */
public enum CommandPhase {
  PREFLIGHT("join", "preflight", "Check the token, CA and host; install missing packages."),
  CERTS("join", "certs", "Request a worker's certificates, without starting it."),
  START("join", "kubelet-start", "Start this host's components."),
  ENABLE("join", "service", "Enable the systemd service that starts them at boot."),
  LEAVE("reset", "remove-etcd-member", "Remove this host's etcd member, if there are others."),
  DISABLE("reset", "service", "Disable the systemd service."),
  CLEAN("reset", "cleanup-node", "Stop pods and processes; delete the network and data."),
  CONTROL_PLANE("apply", "control-plane", "Restart etcd, API server, controllers and scheduler."),
  KUBELET("apply", "kubelet", "Restart kubelet, proxy and gateway.");

  private final String command;
  private final String phaseName;
  private final String description;

  CommandPhase(String command, String phaseName, String description) {
    this.command = command;
    this.phaseName = phaseName;
    this.description = description;
  }

  public static List<CommandPhase> of(CommandSpec command) {
    return Arrays.stream(values()).filter(phase -> phase.command.equals(command.name())).toList();
  }

  /** Returns the name used on the command line. */
  String phaseName() {
    return phaseName;
  }

  public String description() {
    return description;
  }

  /** Returns whether the phase can be skipped. */
  boolean isOptional() {
    return this != CERTS && this != START;
  }
}
