package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.regex.Pattern;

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

  private ComposeMetadata() {}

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
