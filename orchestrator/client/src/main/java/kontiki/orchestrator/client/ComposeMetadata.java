package kontiki.orchestrator.client;

/** The labels and annotations that {@code kontiki compose} writes and a component reads. */
public final class ComposeMetadata {
  /**
   * "true" on a Job whose deleted or evicted pods are replaced, and count as neither succeeded nor
   * failed. A pod failure policy cannot do this, because many servers exit with 0 on SIGTERM.
   */
  public static final String REPLACE_DISRUPTED_PODS = "compose.kontiki.io/replace-disrupted-pods";

  private ComposeMetadata() {}
}
