package kontiki.chaos.cluster;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.process.CommandRunner;
import org.jspecify.annotations.Nullable;

/**
 * A dedicated file system (ext4 in an image file, on a loop device) for injecting disk faults.
 * Cutting its power loses everything that was not synced, including directory entries. Requires
 * root. Not thread-safe.
 */
public final class FaultyDisk implements AutoCloseable {
  private static final int MEBIBYTES = 1024;

  /** {@code EXT4_IOC_SHUTDOWN} from linux/fs/ext4: stops all further I/O to the device. */
  private static final long SHUTDOWN = 0x8004587dL;

  /** {@code FIFREEZE} and {@code FITHAW} from linux/fs.h: writes block between the two. */
  private static final long FREEZE = 0xc0045877L;

  private static final long THAW = 0xc0045878L;

  /** A slow disk alternates between stalling this long and working briefly. */
  private static final int STALL_MILLIS = 150;

  private static final int WORK_MILLIS = 15;

  private static final String FILLER = "filler";
  private static final String INODE_FILLER = "inode-filler";

  /** How many inodes or blocks other processes may free right after the disk was full. */
  private static final int NEARLY_NONE = 10_000;

  private static final int BLOCK_BYTES = 4096;

  /** The shutdown flag that does not flush the journal, as a flag of 1 would. */
  private static final int WITHOUT_JOURNAL = 2;

  /** The exit code of e2fsck after it has corrected errors. */
  private static final int FSCK_ERRORS_CORRECTED = 1;

  private static final int ANY_EXIT_CODE = 255;

  /** Generous, because mkfs, fsck and umount wait for a disk that the members keep busy. */
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);

  /** Matches an image file name, which includes the PID of the process that created it. */
  private static final Pattern IMAGE = Pattern.compile(".*\\.(\\d+)\\.forgetful-disk");

  private final Path mountPoint;
  private final Path image;
  private @Nullable StallInjector stallInjector;
  private boolean broken;
  private boolean stalled;

  private FaultyDisk(Path mountPoint, Path image) {
    this.mountPoint = mountPoint;
    this.image = image;
  }

  /** Returns why this host cannot provide such a disk, or empty if it can. */
  public static Optional<String> unsupportedReason() throws IOException {
    Path probe = Files.createTempDirectory("forgetful-disk");
    try (FaultyDisk disk = mount(probe)) {
      disk.cutPower();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } finally {
      Files.deleteIfExists(probe);
    }
  }

  /** Creates and mounts a disk, or throws an IOException that says why this host cannot. */
  static FaultyDisk mount(Path mountPoint) throws IOException {
    return mount(mountPoint, mountPoint.resolveSibling(""), MEBIBYTES);
  }

  /** Creates and mounts a disk. Only written blocks use space on the host. */
  public static FaultyDisk mount(Path mountPoint, Path imageDirectory, int mebibytes)
      throws IOException {
    Files.createDirectories(mountPoint);
    Path image =
        imageDirectory.resolve(
            mountPoint.getFileName() + "." + ProcessHandle.current().pid() + ".forgetful-disk");
    FaultyDisk disk = new FaultyDisk(mountPoint, image);
    try {
      // The image is sparse, so only written blocks use space.
      run("truncate", "--size=" + mebibytes + "M", image.toString());
      run("mkfs.ext4", "-q", "-F", "-E", "lazy_itable_init=1", image.toString());
      disk.attachAndMount();
    } catch (IOException e) {
      Files.deleteIfExists(image);
      throw new IOException("cannot create a fault-injection disk: " + e.getMessage(), e);
    }
    return disk;
  }

  /**
   * Mounts the image on a new loop device each time. Other members' containers may still hold the
   * previous file system, and reusing its device would inherit its state.
   */
  private void attachAndMount() throws IOException {
    String device = run("losetup", "--find", "--show", image.toString());
    try {
      // Run fsck as a booting host would; otherwise known file system errors would spread.
      run(FSCK_ERRORS_CORRECTED, "e2fsck", "-p", device);
      run("mount", device, mountPoint.toString());
    } finally {
      // The detach is deferred until the file system is unmounted.
      run("losetup", "--detach", device);
    }
  }

  /** Makes all further writes fail without reaching the disk. */
  void cutPower() throws IOException {
    control(SHUTDOWN, "shut down");
  }

  private void control(long request, String what) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      Ioctl.call(mountPoint, request, arena.allocateFrom(ValueLayout.JAVA_INT, WITHOUT_JOURNAL));
    } catch (IOException e) {
      throw new IOException("the file system at " + mountPoint + " failed to " + what, e);
    }
  }

  /** Fills the disk, including root's reserved blocks, until only {@code freeBytes} remain. */
  public void fill(long freeBytes) throws IOException {
    Path filler = mountPoint.resolve(FILLER);
    Files.createFile(filler);
    FileStore disk = Files.getFileStore(mountPoint);
    long size = disk.getUnallocatedSpace() - freeBytes;
    for (long allocated = 0; size >= BLOCK_BYTES; ) {
      try {
        run("fallocate", "--offset=" + allocated, "--length=" + size, filler.toString());
        allocated += size;
      } catch (IOException full) {
        // Retry with less: the file system needs some of the space for metadata.
        size /= 2;
      }
      size = Math.min(size, disk.getUnallocatedSpace() - freeBytes);
    }
  }

  /** Frees the space taken by {@link #fill}. */
  public void freeSpace() throws IOException {
    Files.deleteIfExists(mountPoint.resolve(FILLER));
  }

  /** Creates empty files until the disk has no inode left. */
  public void fillInodes() throws IOException {
    try {
      Path directory = Files.createDirectory(mountPoint.resolve(INODE_FILLER));
      for (long name = 0; ; name++) {
        Files.createFile(directory.resolve(Long.toString(name)));
      }
    } catch (FileSystemException full) {
      // Java has no exception for ENOSPC, so the free inodes and blocks must show the cause.
      String free = run("stat", "--file-system", "--format=%d %f", mountPoint.toString());
      if (Stream.of(free.split(" ")).allMatch(count -> Long.parseLong(count) > NEARLY_NONE)) {
        throw full;
      }
    }
  }

  /** Deletes the files of {@link #fillInodes}. */
  public void freeInodes() throws IOException {
    run(
        "rm",
        "--force",
        "--recursive",
        "--one-file-system",
        mountPoint.resolve(INODE_FILLER).toString());
  }

  /** Stalls all writes repeatedly until the disk is healed. */
  public void slowDown() {
    stallInjector = new StallInjector();
  }

  /** Blocks all writes until the disk is healed. The writer cannot exit meanwhile. */
  public synchronized void stall() throws IOException {
    control(FREEZE, "freeze");
    stalled = true;
  }

  /** Reverts {@link #stall}. Any thread may call this. */
  synchronized void endStall() throws IOException {
    if (stalled) {
      control(THAW, "thaw");
      stalled = false;
    }
  }

  /**
   * Makes reads and writes beyond the given offset fail until the disk is healed. Cached data can
   * still be read.
   */
  public void failBeyond(long bytes) throws IOException {
    broken = true;
    LoopDevice.forMountPoint(mountPoint).setSizeLimit(bytes);
  }

  /**
   * Frees the space taken by {@link #fill} and lets reads and writes succeed again. If the file
   * system shut itself down when its device failed, it works again only after {@link
   * #restorePower}.
   */
  public void heal() throws IOException {
    endStall();
    if (broken) {
      LoopDevice.forMountPoint(mountPoint).setSizeLimit(LoopDevice.NO_LIMIT);
      broken = false;
    }
    StallInjector slow = stallInjector;
    stallInjector = null;
    if (slow != null) {
      slow.stop();
    }
    freeSpace();
  }

  /** A thread that repeatedly freezes and thaws the file system. */
  private final class StallInjector {
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    private final Thread thread = Thread.ofPlatform().name("slow-disk").start(this::run);

    private void run() {
      try {
        do {
          control(FREEZE, "freeze");
          try {
            stopped.await(STALL_MILLIS, TimeUnit.MILLISECONDS);
          } finally {
            control(THAW, "thaw");
          }
        } while (!stopped.await(WORK_MILLIS, TimeUnit.MILLISECONDS));
      } catch (IOException e) {
        failure.set(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    void stop() throws IOException {
      stopped.countDown();
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      IOException failed = failure.get();
      if (failed != null) {
        throw failed;
      }
    }
  }

  /** Remounts the disk, discarding unsynced data. The disk must not be in use. */
  public void restorePower() throws IOException {
    cutPower();
    run("umount", mountPoint.toString());
    attachAndMount();
  }

  @Override
  public void close() throws IOException {
    heal();
    run("umount", mountPoint.toString());
    Files.deleteIfExists(image);
  }

  /** Releases a disk that another process may already have unmounted. */
  public void closeIfMounted() throws IOException {
    if (Files.exists(mountPoint) && !device(mountPoint).equals(device(mountPoint.resolve("..")))) {
      run("umount", mountPoint.toString());
    }
    Files.deleteIfExists(image);
  }

  private static Object device(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev");
  }

  /** Unmounts and deletes the disks left behind by processes that have exited. */
  static void removeLeftovers() throws IOException {
    try (DirectoryStream<Path> devices = Files.newDirectoryStream(Path.of("/sys/block"), "loop*")) {
      for (Path device : devices) {
        Path backing = device.resolve("loop/backing_file");
        if (!Files.exists(backing)) {
          continue;
        }
        String image = Files.readString(backing).strip().replaceFirst(" \\(deleted\\)$", "");
        Matcher matcher = IMAGE.matcher(image);
        if (matcher.matches() && ProcessHandle.of(Long.parseLong(matcher.group(1))).isEmpty()) {
          unmountLeftover("/dev/" + device.getFileName());
          Files.deleteIfExists(Path.of(image));
        }
      }
    }
  }

  /**
   * Unmounts a device, unless only other mount namespaces still have it. First thaws it, in case
   * its owner died during a stall; that fails harmlessly if it is not frozen.
   */
  private static void unmountLeftover(String device) throws IOException {
    for (String mount : Files.readAllLines(Path.of("/proc/self/mounts"))) {
      String[] fields = mount.split(" ");
      if (fields[0].equals(device)) {
        run(ANY_EXIT_CODE, "fsfreeze", "--unfreeze", fields[1]);
        run("umount", "--lazy", device);
      }
    }
  }

  private static String run(String... command) throws IOException {
    return run(0, command);
  }

  /** Runs a command and throws an IOException if its exit code exceeds the maximum. */
  private static String run(int maxExitCode, String... command) throws IOException {
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    CommandRunner.Result result = CommandRunner.tryRun(builder, "", COMMAND_TIMEOUT);
    if (result.exitCode() > maxExitCode) {
      throw new IOException(command[0] + ": " + result.output().strip());
    }
    return result.output().strip();
  }
}
