package kontiki.node.kubelet.image;

/** A CPU architecture to build images for. {@link #oci()} is its name in image manifests. */
public enum Architecture {
  AMD64("amd64"),
  ARM64("arm64");

  private final String oci;

  Architecture(String oci) {
    this.oci = oci;
  }

  public String oci() {
    return oci;
  }

  /** Returns the architecture for a value of the JVM's {@code os.arch} property. */
  public static Architecture of(String osArch) {
    return switch (osArch) {
      case "amd64", "x86_64" -> AMD64;
      case "aarch64", "arm64" -> ARM64;
      default ->
          throw new IllegalArgumentException(
              "cannot build images for architecture " + osArch + ": use amd64 or arm64");
    };
  }

  /** Returns the architecture of this host. */
  public static Architecture host() {
    return of(System.getProperty("os.arch", ""));
  }
}
