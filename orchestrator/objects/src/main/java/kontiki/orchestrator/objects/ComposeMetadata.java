package kontiki.orchestrator.objects;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.value.IpAddresses;

/** The labels and annotations that {@code kontiki compose} writes and a component reads. */
public final class ComposeMetadata {
  /** The label of a project's objects. Pods that have it search the {@link #aliasDomain} first. */
  public static final String PROJECT = "compose.kontiki.io/project";

  /** More DNS names of a Service, separated by commas, for the Compose pods of its namespace. */
  public static final String ALIASES = "compose.kontiki.io/aliases";

  public static final int MAX_ALIASES = 100;

  /** The child of the cluster domain that has the aliases. */
  public static final String ALIAS_SUBDOMAIN = "alias";

  /** Labels that may contain underscores, in a name that leaves room for a search domain. */
  private static final Pattern ALIAS =
      Pattern.compile("(?=.{1,120}$)[a-z0-9_-]{1,63}(\\.[a-z0-9_-]{1,63})*");

  /**
   * "true" on a Job whose deleted or evicted pods are replaced, and count as neither succeeded nor
   * failed. A pod failure policy cannot do this, because many servers exit with 0 on SIGTERM.
   */
  public static final String REPLACE_DISRUPTED_PODS = "compose.kontiki.io/replace-disrupted-pods";

  /**
   * Volumes of an indexed Job, separated by commas. Each pod gets "-INDEX" after their PVCs' names,
   * as in a StatefulSet.
   */
  public static final String INDEXED_VOLUMES = "compose.kontiki.io/indexed-volumes";

  /** Marks a Job that is ready, like a Deployment, once its pods have been for so many seconds. */
  public static final String MIN_READY_SECONDS = "compose.kontiki.io/min-ready-seconds";

  /** The label of a pod that has a host port on a loopback address. */
  public static final String LOOPBACK_PORTS = "compose.kontiki.io/loopback-ports";

  /** Names, separated by commas, that a pod's /etc/hosts maps to the address of its host. */
  public static final String HOST_GATEWAY = "compose.kontiki.io/host-gateway";

  /**
   * Marks a pod that stays Running after its containers have exited for good, until its sandbox
   * stops. A ReplicaSet or DaemonSet would replace a pod that has succeeded.
   */
  public static final String KEEP_AFTER_EXIT = "compose.kontiki.io/keep-after-exit";

  /**
   * A JSON object with mount options by path. A pod's containers get a tmpfs with these options in
   * place of the emptyDir volume at that path.
   */
  public static final String TMPFS = "compose.kontiki.io/tmpfs";

  /** The options that {@link #TMPFS} can have. */
  public static final Pattern TMPFS_OPTION =
      Pattern.compile("ro|noexec|mode=[0-7]{1,5}|([ug]id|size)=[0-9]{1,18}");

  /** Devices of the node for a pod's containers: lines of SOURCE:TARGET:PERMISSIONS. */
  public static final String DEVICES = "compose.kontiki.io/devices";

  /**
   * A container must add this capability to get {@link #DEVICES}, so that admission decides about
   * them. It may drop the capability too.
   */
  public static final String DEVICES_CAPABILITY = "SYS_ADMIN";

  /** The reason of a warning event for a setting that a node could not apply to a running pod. */
  public static final String NOT_APPLIED = "SettingNotApplied";

  private ComposeMetadata() {}

  public static boolean isKeptAfterExit(Pod pod) {
    return pod.getMetadata().getAnnotations().containsKey(KEEP_AFTER_EXIT);
  }

  /** Returns whether an address is in 127.0.0.0/8. A host port cannot be on ::1. */
  public static boolean isLoopback(String address) {
    return address.startsWith("127.") && IpAddresses.isAddress(address);
  }

  public static boolean isAlias(String name) {
    return ALIAS.matcher(name).matches();
  }

  /**
   * Returns the domain of a namespace's aliases. It is not under {@code svc}, which every pod
   * searches, or else the alias {@code www.example} in the namespace {@code com} would affect all.
   */
  public static String aliasDomain(String namespace, String clusterDomain) {
    return namespace + "." + ALIAS_SUBDOMAIN + "." + clusterDomain;
  }

  /** Returns the domains that a pod searches before those of Kubernetes. */
  public static List<String> searchDomains(Pod pod, String clusterDomain) {
    return LabelSelectors.labels(pod).containsKey(PROJECT)
        ? List.of(aliasDomain(pod.getMetadata().getNamespace(), clusterDomain))
        : List.of();
  }
}
