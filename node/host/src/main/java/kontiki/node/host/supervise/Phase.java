package kontiki.node.host.supervise;

/** The lifecycle phase of a supervised component. */
public enum Phase {
  /** Not started yet. */
  WAITING("waiting"),
  /** Running, but has not passed a health check yet. */
  STARTING("starting"),
  RUNNING("running"),
  /** Running and previously healthy, but now failing health checks. */
  UNHEALTHY("unhealthy"),
  /** Exited, and waiting to be restarted. */
  RESTARTING("restarting");

  private final String word;

  Phase(String word) {
    this.word = word;
  }

  /** Returns the name shown to users and stored in the state file. */
  public String word() {
    return word;
  }

  static Phase of(String word) {
    for (Phase phase : values()) {
      if (phase.word.equals(word)) {
        return phase;
      }
    }
    throw new IllegalArgumentException("unknown phase " + word);
  }
}
