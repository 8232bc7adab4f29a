package kontiki.node.setup.host.packages;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The host features that containerd can use.
 *
 * @param appArmor AppArmor is enabled in the kernel, and its profile parser is installed
 * @param seLinux SELinux is enforcing or permissive
 * @param canLowerOomScore this process has CAP_SYS_RESOURCE; without it, runc fails to start a
 *     container whose OOM score adjustment is below containerd's
 */
public record ContainerdHostFeatures(boolean appArmor, boolean seLinux, boolean canLowerOomScore) {
  private static final int CAP_SYS_RESOURCE = 24;

  /** Detects the features from /proc, /sys and /sbin below a root directory. */
  public static ContainerdHostFeatures of(Path root) throws IOException {
    return new ContainerdHostFeatures(
        // containerd looks for the parser at this path only.
        kernelHasAppArmor(root) && Files.exists(root.resolve("sbin/apparmor_parser")),
        Files.exists(root.resolve("sys/fs/selinux/enforce")),
        canLowerOomScore(root));
  }

  public static boolean kernelHasAppArmor(Path root) throws IOException {
    return Files.exists(root.resolve("sys/kernel/security/apparmor"))
        && read(root.resolve("sys/module/apparmor/parameters/enabled")).startsWith("Y");
  }

  /** Capabilities in a user namespace do not apply to OOM scores. */
  private static boolean canLowerOomScore(Path root) throws IOException {
    String users = read(root.resolve("proc/self/uid_map")).strip();
    return (users.isEmpty() || users.matches("0\\s+0\\s+4294967295"))
        && read(root.resolve("proc/self/status"))
            .lines()
            .filter(line -> line.startsWith("CapEff:"))
            .map(line -> Long.parseUnsignedLong(line.substring("CapEff:".length()).strip(), 16))
            .anyMatch(capabilities -> (capabilities >> CAP_SYS_RESOURCE & 1) == 1);
  }

  private static String read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return "";
    }
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(8192), StandardCharsets.ISO_8859_1);
    }
  }
}
