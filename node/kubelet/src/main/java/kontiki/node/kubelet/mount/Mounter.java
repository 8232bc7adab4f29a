package kontiki.node.kubelet.mount;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.node.cri.ImageMount;
import org.jspecify.annotations.Nullable;

/** Mounts and unmounts file systems. Tests substitute a fake. */
public interface Mounter {
  /**
   * Mounts an empty tmpfs on a directory, unless one is already mounted.
   *
   * @param maxBytes its size; null for half of the node's memory
   * @return whether this call mounted it
   */
  boolean mountTmpfs(Path directory, @Nullable Long maxBytes) throws IOException;

  /**
   * Like {@link #mountTmpfs}, for small files that must not reach a disk, not even through swap.
   */
  default boolean mountForSecrets(Path directory) throws IOException {
    return mountTmpfs(directory, null);
  }

  /** Mounts a hugetlbfs on a directory unless one is mounted, and returns whether it did. */
  default boolean mountHugePages(Path directory, String options) throws IOException {
    throw new IOException("huge pages cannot be mounted");
  }

  /** Bind-mounts a file or directory on a target of the same type. */
  void bind(Path source, Path target) throws IOException;

  /**
   * Like {@link #bind}, but mounts and unmounts below either path do not propagate to the other.
   */
  default void bindPrivate(Path source, Path target) throws IOException {
    bind(source, target);
  }

  /** Mounts an image's file system read-only on a directory. */
  void mountImage(ImageMount source, Path directory) throws IOException;

  /**
   * Mounts an NFS export on a directory.
   *
   * @param export as {@code SERVER:/PATH}
   * @param options as for mount(8)
   * @throws IOException if the node lacks NFS support or the mount fails; the message says which
   */
  void mountNfs(String export, Path directory, List<String> options) throws IOException;

  /** Returns whether the path is a mount point. The path itself must not be a symlink. */
  boolean isMounted(Path target) throws IOException;

  /**
   * Makes a directory a shared mount, so that mounts below it propagate to and from containers.
   * Does nothing if it is already shared or already has mounts below it.
   */
  void makeShared(Path directory) throws IOException;

  /** Unmounts everything that is mounted on or below a directory, deepest first. */
  void unmountBelow(Path directory) throws IOException;
}
