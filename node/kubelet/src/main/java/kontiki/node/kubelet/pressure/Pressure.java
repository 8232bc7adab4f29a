package kontiki.node.kubelet.pressure;

/** The node conditions that report resource pressure. */
public enum Pressure {
  MEMORY("MemoryPressure"),
  DISK("DiskPressure"),
  PROCESSES("PIDPressure");

  private final String condition;

  Pressure(String condition) {
    this.condition = condition;
  }

  /** Returns the node condition type. */
  public String condition() {
    return condition;
  }
}
