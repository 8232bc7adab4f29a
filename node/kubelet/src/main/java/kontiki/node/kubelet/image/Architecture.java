package kontiki.node.kubelet.image;

import java.util.Locale;

/** A CPU architecture to build images for. {@link #oci()} is its name in image manifests. */
public enum Architecture {
  AMD64,
  ARM64;

  public String oci() {
    return name().toLowerCase(Locale.ROOT);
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
