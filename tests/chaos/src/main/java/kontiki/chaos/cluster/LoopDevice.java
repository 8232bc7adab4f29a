package kontiki.chaos.cluster;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;

/** A loop device: a file exposed as a block device (linux/loop.h). */
record LoopDevice(Path path) {
  /** For {@link #setSizeLimit}: the device is as large as its backing file. */
  static final long NO_LIMIT = 0;

  private static final long SET_STATUS = 0x4C04;
  private static final long GET_STATUS = 0x4C05;

  /** The size of {@code loop_info64}, and the offset of {@code lo_sizelimit} in it. */
  private static final int STATUS_BYTES = 232;

  private static final int SIZE_LIMIT = 32;

  /** Returns the device that backs a mounted file system. */
  static LoopDevice forMountPoint(Path mountPoint) throws IOException {
    String wanted = mountPoint.toRealPath().toString();
    for (String mount : Files.readAllLines(Path.of("/proc/self/mounts"))) {
      String[] fields = mount.split(" ");
      if (fields[1].equals(wanted)) {
        return new LoopDevice(Path.of(fields[0]));
      }
    }
    throw new IOException("nothing is mounted at " + mountPoint);
  }

  /** Resizes the device while it is in use. Reads and writes beyond the limit fail. */
  void setSizeLimit(long bytes) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment status = arena.allocate(STATUS_BYTES, Long.BYTES);
      Ioctl.call(path, GET_STATUS, status);
      status.set(ValueLayout.JAVA_LONG, SIZE_LIMIT, bytes);
      Ioctl.call(path, SET_STATUS, status);
    }
  }
}
