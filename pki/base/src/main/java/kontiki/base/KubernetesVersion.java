package kontiki.base;

/** The version of Kubernetes that all components implement. */
public final class KubernetesVersion {
  public static final int MINOR = 37;
  public static final String RELEASE = "v1." + MINOR + ".0";
  public static final String SUFFIX = "+kontiki";
  public static final String GIT_VERSION = RELEASE + SUFFIX;

  private KubernetesVersion() {}
}
