package kontiki.node.kubelet.runtime;

/**
 * Thrown when a container cannot be configured as specified, for example because a ConfigMap is
 * missing. The kubelet retries, since the missing object may be created later.
 */
public final class ContainerConfigException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ContainerConfigException(String message) {
    super(message);
  }
}
