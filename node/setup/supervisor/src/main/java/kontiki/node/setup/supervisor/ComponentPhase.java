package kontiki.node.setup.supervisor;

import java.util.Locale;

/** The lifecycle phase of a supervised component. */
public enum ComponentPhase {
  /** Not started yet. */
  WAITING,
  /** Running, but has not passed a health check yet. */
  STARTING,
  RUNNING,
  /** Running and previously healthy, but now failing health checks. */
  UNHEALTHY,
  /** Exited, and waiting to be restarted. */
  RESTARTING;

  /** Returns the name shown to users and stored in the state file. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  static ComponentPhase of(String label) {
    return valueOf(label.toUpperCase(Locale.ROOT));
  }
}
