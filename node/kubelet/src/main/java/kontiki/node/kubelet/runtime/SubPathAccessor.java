package kontiki.node.kubelet.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Safely accesses paths inside volumes, which containers may modify concurrently. */
public interface SubPathAccessor {
  /**
   * Bind-mounts a subPath of a volume. The mount cannot escape the volume, even if containers
   * modify the volume concurrently. A missing subPath is created as a directory like the volume's
   * root.
   *
   * @param relative the path inside the volume
   * @param target the mount target; any previous mount there is replaced
   * @throws IOException also if the path escapes the volume
   */
  void bindSubPath(Path volume, String relative, Path target) throws IOException;

  /**
   * Creates a directory or file in a volume as a mount point, unless it exists.
   *
   * @param source what will be mounted there; null for a file that the container runtime mounts
   */
  void createMountPoint(Path volume, String relative, @Nullable Path source) throws IOException;

  /** Returns the content of a file in a volume, or empty if the file does not exist. */
  Optional<String> readText(Path volume, String relative) throws IOException;
}
