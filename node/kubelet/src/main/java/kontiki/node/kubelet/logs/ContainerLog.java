package kontiki.node.kubelet.logs;

/** The log of one container instance, whose pod may have been deleted. */
public record ContainerLog(PodLogMetadata pod, String container, int restartCount) {

  /** Returns {@code POD_UID/CONTAINER/RESTART_COUNT}, which never changes. */
  public String id() {
    return id(pod.uid(), container, restartCount);
  }

  static String id(String podUid, String container, int restartCount) {
    return podUid + "/" + container + "/" + restartCount;
  }
}
