package kontiki.node.kubelet.pressure;

/** The available amount and the capacity of a resource, in bytes, inodes or PIDs. */
public record SignalObservation(long available, long capacity) {}
