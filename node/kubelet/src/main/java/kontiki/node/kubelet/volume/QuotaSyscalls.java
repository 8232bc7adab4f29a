package kontiki.node.kubelet.volume;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import kontiki.node.kubelet.files.PathHandle;

/**
 * The system calls for project quotas on one open directory: quotactl_fd(2), available since Linux
 * 5.14, and ioctl_xfs_fsgetxattr(2), which ext4 also supports. Confined to the thread that created
 * it.
 */
final class QuotaSyscalls implements AutoCloseable {
  private static final long QUOTACTL_FD = 443;

  /** Q_GETQUOTA and Q_SETQUOTA, each for PRJQUOTA. */
  private static final long GET_QUOTA = 0x80000702L;

  private static final long SET_QUOTA = 0x80000802L;

  /** The size and field offsets of {@code struct if_dqblk}, and QIF_BLIMITS. */
  private static final long QUOTA_BYTES = 72;

  private static final long LIMIT_KIBIBYTES = 0;
  private static final long INODES = 40;
  private static final long VALID = 64;
  private static final int LIMITS = 1;

  private static final long GET_ATTRIBUTES = 0x801c581fL;
  private static final long SET_ATTRIBUTES = 0x401c5820L;

  /** The size and field offsets of {@code struct fsxattr}, and FS_XFLAG_PROJINHERIT. */
  private static final long ATTRIBUTES_BYTES = 28;

  private static final long FLAGS = 0;
  private static final long PROJECT = 12;
  private static final int INHERIT = 0x200;

  /** Returned by XFS for a project that has never been used. */
  private static final int ENOENT = 2;

  private static final MethodHandle SYSCALL =
      function(
          "syscall",
          1,
          FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS));
  private static final MethodHandle IOCTL =
      function("ioctl", 2, FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS));

  private final Path directory;
  private final PathHandle open;
  private final Arena arena;
  private final MemorySegment state;

  QuotaSyscalls(Path directory) throws IOException {
    this.directory = directory;
    this.open = PathHandle.openForReading(directory);
    this.arena = Arena.ofConfined();
    this.state = arena.allocate(LinuxMounter.STATE);
  }

  private static MethodHandle function(String name, int fixed, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        descriptor,
        Linker.Option.captureCallState("errno"),
        Linker.Option.firstVariadicArg(fixed));
  }

  /**
   * Any other error means no support, because kernels, file systems and seccomp filters each use a
   * different errno.
   */
  boolean hasQuotas() {
    return quotactl(GET_QUOTA, 0, arena.allocate(QUOTA_BYTES, Long.BYTES)) == 0
        || LinuxMounter.errno(state) == ENOENT;
  }

  /** Returns whether a project has neither files nor a limit. */
  boolean isFree(int project) throws IOException {
    MemorySegment quota = arena.allocate(QUOTA_BYTES, Long.BYTES);
    int result = quotactl(GET_QUOTA, project, quota);
    if (result != 0 && LinuxMounter.errno(state) == ENOENT) {
      return true;
    }
    LinuxMounter.check(result, state, "read a quota at " + directory);
    return quota.get(JAVA_LONG, INODES) == 0 && quota.get(JAVA_LONG, LIMIT_KIBIBYTES) == 0;
  }

  /** Sets the limit of a project. 0 means unlimited. */
  void setLimit(int project, long bytes) throws IOException {
    MemorySegment quota = arena.allocate(QUOTA_BYTES, Long.BYTES);
    quota.set(JAVA_LONG, LIMIT_KIBIBYTES, Math.ceilDiv(bytes, 1024));
    quota.set(JAVA_INT, VALID, LIMITS);
    LinuxMounter.check(quotactl(SET_QUOTA, project, quota), state, "set the quota of " + directory);
  }

  /** Returns the directory's project ID, or 0 if it has none. */
  int project() throws IOException {
    return attributes().get(JAVA_INT, PROJECT);
  }

  /** Assigns the directory, and everything created in it from now on, to a project. */
  void setProject(int project) throws IOException {
    MemorySegment attributes = attributes();
    attributes.set(JAVA_INT, FLAGS, attributes.get(JAVA_INT, FLAGS) | INHERIT);
    attributes.set(JAVA_INT, PROJECT, project);
    LinuxMounter.check(ioctl(SET_ATTRIBUTES, attributes), state, "set the project of " + directory);
  }

  private MemorySegment attributes() throws IOException {
    MemorySegment attributes = arena.allocate(ATTRIBUTES_BYTES, Integer.BYTES);
    LinuxMounter.check(
        ioctl(GET_ATTRIBUTES, attributes), state, "read the project of " + directory);
    return attributes;
  }

  private int quotactl(long command, long project, MemorySegment quota) {
    try {
      return (int)
          (long)
              SYSCALL.invokeExact(
                  state, QUOTACTL_FD, (long) open.descriptor(), command, project, quota);
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private int ioctl(long request, MemorySegment attributes) {
    try {
      return (int) IOCTL.invokeExact(state, open.descriptor(), request, attributes);
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @Override
  public void close() throws IOException {
    arena.close();
    open.close();
  }
}
