package kontiki.base;

/** The version of Kubernetes that all components implement. */
public final class KubernetesVersion {
  public static final String GIT_VERSION = "v1.36.0+kontiki";

  private KubernetesVersion() {}
}
