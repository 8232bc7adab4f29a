package kontiki.base.metrics;

/** The {@code kubernetes_build_info} series, which has the fields of {@code /version} as labels. */
public final class BuildInfoMetrics {
  private BuildInfoMetrics() {}

  /** Writes the series for a version such as {@code v1.36.0+kontiki}. */
  public static void write(MetricsWriter out, String gitVersion) {
    String[] numbers = gitVersion.substring(1).split("\\.", 3);
    boolean isArm = System.getProperty("os.arch", "").equals("aarch64");
    out.gauge("kubernetes_build_info", "The Kubernetes version that this component implements.")
        .sample(
            1,
            "compiler",
            "javac",
            "git_version",
            gitVersion,
            "major",
            numbers[0],
            "minor",
            numbers[1],
            "platform",
            isArm ? "linux/arm64" : "linux/amd64");
  }
}
