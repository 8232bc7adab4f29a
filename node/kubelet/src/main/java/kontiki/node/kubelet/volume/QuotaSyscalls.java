package kontiki.node.kubelet.volume;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.files.SystemCall;

/**
 * The system calls for project quotas on one open directory: quotactl_fd(2), available since Linux
 * 5.14, and ioctl_xfs_fsgetxattr(2), which ext4 also supports. Confined to the thread that created
 * it.
 */
final class QuotaSyscalls implements AutoCloseable {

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
  private static final int UNUSED_PROJECT = SystemCall.ENOENT;

  private final Path directory;
  private final PathHandle open;
  private final Arena arena;

  QuotaSyscalls(Path directory) throws IOException {
    this.directory = directory;
    this.open = PathHandle.openForReading(directory);
    this.arena = Arena.ofConfined();
  }

  /**
   * Any other error means no support, because kernels, file systems and seccomp filters each use a
   * different errno.
   */
  boolean hasQuotas() throws IOException {
    int errno = quotactl(GET_QUOTA, 0, arena.allocate(QUOTA_BYTES, Long.BYTES));
    return errno == 0 || errno == UNUSED_PROJECT;
  }

  /** Returns whether a project has neither files nor a limit. */
  boolean isFree(int project) throws IOException {
    MemorySegment quota = arena.allocate(QUOTA_BYTES, Long.BYTES);
    int errno = quotactl(GET_QUOTA, project, quota);
    if (errno == UNUSED_PROJECT) {
      return true;
    }
    SystemCall.check(errno, "read a quota at " + directory);
    return quota.get(JAVA_LONG, INODES) == 0 && quota.get(JAVA_LONG, LIMIT_KIBIBYTES) == 0;
  }

  /** Sets the limit of a project. 0 means unlimited. */
  void setLimit(int project, long bytes) throws IOException {
    MemorySegment quota = arena.allocate(QUOTA_BYTES, Long.BYTES);
    quota.set(JAVA_LONG, LIMIT_KIBIBYTES, Math.ceilDiv(bytes, 1024));
    quota.set(JAVA_INT, VALID, LIMITS);
    SystemCall.check(quotactl(SET_QUOTA, project, quota), "set the quota of " + directory);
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
    SystemCall.check(ioctl(SET_ATTRIBUTES, attributes), "set the project of " + directory);
  }

  private MemorySegment attributes() throws IOException {
    MemorySegment attributes = arena.allocate(ATTRIBUTES_BYTES, Integer.BYTES);
    SystemCall.check(ioctl(GET_ATTRIBUTES, attributes), "read the project of " + directory);
    return attributes;
  }

  private int quotactl(long command, long project, MemorySegment quota) throws IOException {
    return SystemCall.QUOTACTL_FD.tryCall(open.descriptor(), command, project, quota);
  }

  private int ioctl(long request, MemorySegment attributes) throws IOException {
    return SystemCall.IOCTL.tryCall(open.descriptor(), request, attributes);
  }

  @Override
  public void close() throws IOException {
    arena.close();
    open.close();
  }
}
