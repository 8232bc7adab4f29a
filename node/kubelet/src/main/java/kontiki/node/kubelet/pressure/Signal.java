package kontiki.node.kubelet.pressure;

import java.util.Arrays;
import java.util.Optional;

/** The eviction signals, most urgent first. */
public enum Signal {
  MEMORY("memory.available", "memory", Pressure.MEMORY),
  NODE_DISK("nodefs.available", "ephemeral-storage", Pressure.DISK),
  IMAGE_DISK("imagefs.available", "ephemeral-storage", Pressure.DISK),
  NODE_INODES("nodefs.inodesFree", "inodes", Pressure.DISK),
  IMAGE_INODES("imagefs.inodesFree", "inodes", Pressure.DISK),
  PROCESSES("pid.available", "pids", Pressure.PROCESSES);

  private final String apiName;
  private final String resource;
  private final Pressure pressure;

  Signal(String apiName, String resource, Pressure pressure) {
    this.apiName = apiName;
    this.resource = resource;
    this.pressure = pressure;
  }

  /** Returns the name used in a KubeletConfiguration. */
  public String apiName() {
    return apiName;
  }

  /** Returns the resource name used in messages. */
  String resource() {
    return resource;
  }

  Pressure pressure() {
    return pressure;
  }

  static Optional<Signal> named(String apiName) {
    return Arrays.stream(values()).filter(one -> one.apiName.equals(apiName)).findFirst();
  }
}
