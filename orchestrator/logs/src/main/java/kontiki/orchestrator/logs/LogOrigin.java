package kontiki.orchestrator.logs;

/**
 * The container instance that wrote a line.
 *
 * @param namespaceUid the UID that the namespace had when the pod ran, or empty if it is unknown
 */
public record LogOrigin(
    String namespace,
    String namespaceUid,
    String pod,
    String podUid,
    String container,
    int restartCount,
    String node) {

  public LogOrigin withNode(String name) {
    return new LogOrigin(namespace, namespaceUid, pod, podUid, container, restartCount, name);
  }
}
