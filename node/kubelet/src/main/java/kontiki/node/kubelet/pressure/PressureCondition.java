package kontiki.node.kubelet.pressure;

/** The node conditions that report resource pressure. */
public enum PressureCondition {
  MEMORY("MemoryPressure"),
  DISK("DiskPressure"),
  PROCESSES("PIDPressure");

  private final String condition;

  PressureCondition(String condition) {
    this.condition = condition;
  }

  /** Returns the node condition type. */
  public String condition() {
    return condition;
  }
}
