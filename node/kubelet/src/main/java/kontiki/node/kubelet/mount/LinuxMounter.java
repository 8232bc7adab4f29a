package kontiki.node.kubelet.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import kontiki.node.cri.ImageMount;
import kontiki.node.kubelet.files.MountTable;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.SystemCall;
import kontiki.node.kubelet.runtime.SeLinuxRelabelPolicy;
import org.jspecify.annotations.Nullable;

/** Calls mount(2) and umount2(2). Thread-safe. */
public final class LinuxMounter implements Mounter {
  private static final String MODE = "mode=0755";
  private static final long NOSUID_NODEV = 2 | 4;
  private static final long READ_ONLY = 1;
  private static final long REMOUNT = 32;
  private static final long BIND = 4096;
  private static final long PRIVATE = 1 << 18;
  private static final long SHARED = 1 << 20;

  /** MNT_DETACH and UMOUNT_NOFOLLOW. */
  private static final int DETACH_NOFOLLOW = 2 | 8;

  /** ENODEV: the kernel has neither this file system type nor a module for it. */
  private static final int NO_SUCH_TYPE = 19;

  /** ramfs cannot label its files, so the whole mount gets the label that containers may read. */
  private static final String CONTAINER_CONTEXT = ",context=system_u:object_r:container_file_t:s0";

  private final Path root;
  private final String noSwapOption;

  public LinuxMounter() {
    this(Path.of("/"), "noswap");
  }

  /**
   * Takes what differs between hosts.
   *
   * @param root the directory that contains /proc and /sys
   * @param noSwapOption the tmpfs option that Linux has since 6.4, and not in user namespaces
   */
  LinuxMounter(Path root, String noSwapOption) {
    this.root = root;
    this.noSwapOption = noSwapOption;
  }

  @Override
  public boolean mountTmpfs(Path directory, @Nullable Long maxBytes) throws IOException {
    // Compares devices, because this runs on every sync of every pod and the mount table grows with
    // the pods.
    boolean missing = isOnParentDevice(directory);
    String options = maxBytes == null ? MODE : MODE + ",size=" + maxBytes;
    if (missing && !mountTmpfsWithoutSwap(directory, options)) {
      mount("tmpfs", "tmpfs", directory, NOSUID_NODEV, options);
    }
    return missing;
  }

  /** Linux never swaps a ramfs. It has no size limit, so it is no substitute for other volumes. */
  @Override
  public boolean mountForSecrets(Path directory) throws IOException {
    boolean missing = isOnParentDevice(directory);
    if (missing && !mountTmpfsWithoutSwap(directory, MODE)) {
      if (hasSwap()) {
        String context = SeLinuxRelabelPolicy.isEnabled(root) ? CONTAINER_CONTEXT : "";
        mount("ramfs", "ramfs", directory, NOSUID_NODEV, MODE + context);
      } else {
        mount("tmpfs", "tmpfs", directory, NOSUID_NODEV, MODE);
      }
    }
    return missing;
  }

  private boolean mountTmpfsWithoutSwap(Path directory, String options) throws IOException {
    return tryMount("tmpfs", "tmpfs", directory, NOSUID_NODEV, options + "," + noSwapOption) == 0;
  }

  @Override
  public boolean mountHugePages(Path directory, String options) throws IOException {
    boolean missing = isOnParentDevice(directory);
    if (missing) {
      mount("hugetlbfs", "nodev", directory, NOSUID_NODEV, options);
    }
    return missing;
  }

  private boolean hasSwap() throws IOException {
    Path swaps = root.resolve("proc/swaps");
    return Files.exists(swaps) && Files.readAllLines(swaps).size() > 1;
  }

  private static boolean isOnParentDevice(Path directory) throws IOException {
    Path parent = Objects.requireNonNull(directory.getParent());
    return Files.getAttribute(directory, "unix:dev").equals(Files.getAttribute(parent, "unix:dev"));
  }

  @Override
  public void bind(Path source, Path target) throws IOException {
    mount("none", source.toString(), target, BIND, "");
  }

  @Override
  public void bindPrivate(Path source, Path target) throws IOException {
    bind(source, target);
    mount("none", "none", target, PRIVATE, "");
  }

  @Override
  public void mountImage(ImageMount image, Path directory) throws IOException {
    long flags = READ_ONLY | NOSUID_NODEV;
    if (image.type().equals("bind")) {
      mount("none", image.source(), directory, BIND, "");
      // A bind mount becomes read-only only through a remount.
      mount("none", "none", directory, BIND | REMOUNT | flags, "");
    } else {
      String options =
          image.options().stream()
              .filter(option -> !option.equals("ro"))
              .collect(Collectors.joining(","));
      mount(image.type(), image.source(), directory, flags, options);
    }
  }

  @Override
  public void mountNfs(String export, Path directory, List<String> options) throws IOException {
    if (tryMount("nfs", export, directory, 0, "") == NO_SUCH_TYPE) {
      throw new IOException(
          "this node's kernel does not support \"nfs\" volumes: load the nfs kernel module");
    }
    NfsMountCommand.mount(export, directory, options);
  }

  @Override
  public boolean isMounted(Path target) throws IOException {
    // Does not access the mount point itself, which may belong to an unresponsive server.
    Path parent = Objects.requireNonNull(target.getParent());
    return mountPoints()
        .contains(RawFileNameBytes.of(realPath(parent).resolve(target.getFileName())));
  }

  @Override
  public void makeShared(Path unresolved) throws IOException {
    Path directory = realPath(unresolved);
    RawFileNameBytes name = RawFileNameBytes.of(directory);
    List<MountTable.Entry> all = MountTable.read(MountTable.SELF_MOUNTINFO);
    boolean shared = MountTable.containing(all, name).filter(MountTable.Entry::shared).isPresent();
    if (!shared && all.stream().noneMatch(entry -> entry.point().isIn(name))) {
      bind(directory, directory);
      mount("none", "none", directory, SHARED, "");
    }
  }

  private static void mount(String type, String source, Path target, long flags, String options)
      throws IOException {
    SystemCall.check(
        tryMount(type, source, target, flags, options), "mount " + source + " on " + target);
  }

  /** Returns errno, or 0 on success. */
  private static int tryMount(String type, String source, Path target, long flags, String options)
      throws IOException {
    return SystemCall.MOUNT.tryCall(source, target.toString(), type, flags, options);
  }

  @Override
  public void unmountBelow(Path unresolved) throws IOException {
    RawFileNameBytes directory = RawFileNameBytes.of(realPath(unresolved));
    List<RawFileNameBytes> points =
        mountPoints().stream()
            .filter(point -> point.isIn(directory))
            .sorted(Comparator.comparing(RawFileNameBytes::bytes).reversed())
            .toList();
    for (RawFileNameBytes point : points) {
      SystemCall.check(SystemCall.UMOUNT2.tryCall(point, DETACH_NOFOLLOW), "unmount " + point);
    }
  }

  /** Resolves symlinks, because the mount table contains only real paths. */
  private static Path realPath(Path unresolved) throws IOException {
    return Files.exists(unresolved) ? unresolved.toRealPath() : unresolved;
  }

  private static List<RawFileNameBytes> mountPoints() throws IOException {
    return MountTable.read(MountTable.SELF_MOUNTINFO).stream()
        .map(MountTable.Entry::point)
        .toList();
  }
}
