package kontiki.node.kubelet.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import kontiki.node.cri.ImageMount;
import kontiki.node.kubelet.files.MountTable;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.SystemCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls mount(2) and umount2(2). Thread-safe. */
public final class LinuxMounter implements Mounter {
  private static final Logger LOG = LoggerFactory.getLogger(LinuxMounter.class);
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

  private final AtomicBoolean swapChecked = new AtomicBoolean();

  @Override
  public boolean mountTmpfs(Path directory, @Nullable Long maxBytes) throws IOException {
    // Compares devices, because this runs on every sync of every pod's token and the mount table
    // grows with the pods.
    if (!isOnParentDevice(directory)) {
      return false;
    }
    String options = maxBytes == null ? "mode=0755" : "mode=0755,size=" + maxBytes;
    // Secrets must not reach the disk. Linux has the option since 6.4, and not in user namespaces.
    if (tryMount("tmpfs", "tmpfs", directory, NOSUID_NODEV, options + ",noswap") != 0) {
      mount("tmpfs", "tmpfs", directory, NOSUID_NODEV, options);
      if (!swapChecked.getAndSet(true) && hasSwap()) {
        LOG.warn(
            "event=secrets-can-swap error=tmpfs lacks the option noswap: use Linux 6.4 or later, or"
                + " turn swap off");
      }
    }
    return true;
  }

  @Override
  public boolean mountHugePages(Path directory, String options) throws IOException {
    boolean missing = isOnParentDevice(directory);
    if (missing) {
      mount("hugetlbfs", "nodev", directory, NOSUID_NODEV, options);
    }
    return missing;
  }

  private static boolean hasSwap() throws IOException {
    Path swaps = Path.of("/proc/swaps");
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
