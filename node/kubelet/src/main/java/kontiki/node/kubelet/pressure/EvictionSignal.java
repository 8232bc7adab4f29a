package kontiki.node.kubelet.pressure;

import java.util.Arrays;
import java.util.Optional;

/** The eviction signals, most urgent first. */
public enum EvictionSignal {
  MEMORY("memory.available", "memory", PressureCondition.MEMORY),
  ALLOCATABLE_MEMORY("allocatableMemory.available", "memory", PressureCondition.MEMORY),
  NODE_DISK("nodefs.available", "ephemeral-storage", PressureCondition.DISK),
  IMAGE_DISK("imagefs.available", "ephemeral-storage", PressureCondition.DISK),
  NODE_INODES("nodefs.inodesFree", "inodes", PressureCondition.DISK),
  IMAGE_INODES("imagefs.inodesFree", "inodes", PressureCondition.DISK),
  PROCESSES("pid.available", "pids", PressureCondition.PROCESSES);

  private final String apiName;
  private final String resource;
  private final PressureCondition pressure;

  EvictionSignal(String apiName, String resource, PressureCondition pressure) {
    this.apiName = apiName;
    this.resource = resource;
    this.pressure = pressure;
  }

  /** Returns the name used in a KubeletConfiguration. */
  public String apiName() {
    return apiName;
  }

  public boolean isOfImageDisk() {
    return this == IMAGE_DISK || this == IMAGE_INODES;
  }

  /** Returns the resource name used in messages. */
  public String resource() {
    return resource;
  }

  public PressureCondition pressure() {
    return pressure;
  }

  public static Optional<EvictionSignal> named(String apiName) {
    return Arrays.stream(values()).filter(one -> one.apiName.equals(apiName)).findFirst();
  }
}
