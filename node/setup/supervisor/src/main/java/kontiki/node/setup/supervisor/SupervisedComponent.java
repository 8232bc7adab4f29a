package kontiki.node.setup.supervisor;

/**
 * A cluster component whose health the supervisor probes, including a container runtime.
 *
 * @param name for example {@code apiserver} or {@code kn1/kubelet}
 */
public record SupervisedComponent(String name, HealthProbe probe) {}
