package kontiki.node.host.supervise;

/** The lifecycle phase of a supervised component. */
public enum ComponentPhase {
  /** Not started yet. */
  WAITING("waiting"),
  /** Running, but has not passed a health check yet. */
  STARTING("starting"),
  RUNNING("running"),
  /** Running and previously healthy, but now failing health checks. */
  UNHEALTHY("unhealthy"),
  /** Exited, and waiting to be restarted. */
  RESTARTING("restarting");

  private final String label;

  ComponentPhase(String label) {
    this.label = label;
  }

  /** Returns the name shown to users and stored in the state file. */
  public String label() {
    return label;
  }

  static ComponentPhase of(String label) {
    for (ComponentPhase phase : values()) {
      if (phase.label.equals(label)) {
        return phase;
      }
    }
    throw new IllegalArgumentException("unknown phase " + label);
  }
}
