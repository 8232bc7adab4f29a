package kontiki.node.kubelet.runtime;

/** The labels and annotations that identify the kubelet's pods in the container runtime. */
public final class CriLabels {
  public static final String POD_NAME = "io.kubernetes.pod.name";
  public static final String POD_NAMESPACE = "io.kubernetes.pod.namespace";
  public static final String POD_UID = "io.kubernetes.pod.uid";
  public static final String CONTAINER_NAME = "io.kubernetes.container.name";

  public static final String HASH = "io.kubernetes.container.hash";
  public static final String RESTART_COUNT = "io.kubernetes.container.restartCount";
  public static final String TERMINATION_MESSAGE_PATH =
      "io.kubernetes.container.terminationMessagePath";
  public static final String TERMINATION_MESSAGE_POLICY =
      "io.kubernetes.container.terminationMessagePolicy";
  public static final String GRACE_PERIOD = "io.kubernetes.pod.terminationGracePeriod";

  /** Annotation of a sandbox: whether the pod uses the host network. */
  public static final String HOST_NETWORK = "kontiki.dev/host-network";

  /** Annotation of a sandbox: the cgroup driver that it was created with; cgroupfs if missing. */
  public static final String CGROUP_DRIVER = "kontiki.dev/cgroup-driver";

  /**
   * Annotation of a container: the image in its spec. If an image has several names, the runtime
   * reports any one of them.
   */
  public static final String IMAGE = "kontiki.dev/image";

  /** Annotation of a container: the host path of its termination message file. */
  public static final String TERMINATION_FILE = "kontiki.dev/termination-message-file";

  /**
   * Annotation of a sidecar container: its index among the pod's init containers. Sidecars are
   * stopped after the other containers, the highest index first.
   */
  public static final String SIDECAR_INDEX = "kontiki.dev/sidecar-index";

  /** Annotation of a container with an exec or sleep preStop hook: the hook as JSON. */
  public static final String PRE_STOP = "io.kubernetes.container.preStopHandler";

  private CriLabels() {}
}
