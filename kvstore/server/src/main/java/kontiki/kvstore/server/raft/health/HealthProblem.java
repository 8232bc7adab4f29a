package kontiki.kvstore.server.raft.health;

/** A reason why another member should be the leader. */
public enum HealthProblem {
  SLOW_DISK("its disk is stalled or much slower than the other members'"),
  FULL_DISK("its disk is nearly full"),
  SLOW_CPU("it gets much less CPU time than the other members"),
  SLOW_APPLY("it applies log entries much more slowly than the other members"),
  UNREACHABLE("the other members cannot connect to it");

  private final String description;

  HealthProblem(String description) {
    this.description = description;
  }

  public String description() {
    return description;
  }
}
